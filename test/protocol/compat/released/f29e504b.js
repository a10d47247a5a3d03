var yc=Symbol.for("holdfast"),Ae=class extends Error{constructor(e,n={}){super(e,n),Object.assign(this,n),Object.defineProperty(
this,yc,{value:!0})}static[Symbol.hasInstance](e){return vp(e,this)}},wt=class extends Ae{name="LockTimeoutError";code="\
TIMEOUT"},hc=new WeakMap,Et=class extends Ae{name="LockLostError";code="LOST";constructor(e,{result:n,...r}={}){super(e,
r),hc.set(this,n)}get result(){return hc.get(this)}},Xn=class extends Ae{name="LockBackendError";code="BACKEND"},E=class extends Ae{name="\
LockOptionsError";code="OPTIONS"},zn=class extends Ae{name="LockClosedError";code="CLOSED"};function vp(t,e){if(Object.prototype.
isPrototypeOf.call(e.prototype,Object(t)))return!0;if(!Br(t))return!1;let n=Object.getPrototypeOf(e)===Ae;return e===Ae||
n&&Reflect.construct(e,[""]).code===t.code}function Br(t,e){let{[yc]:n,code:r}=Object(t);return n===!0&&(!e||typeof e=="\
number"||r===e)}var Ei=class{#e;constructor(e){this.#e=e}cancel(){this.unref(),clearTimeout(this.#e)}unref(){this.#e?.unref?.()}};function gc(t){
return[0,1,2,3,4,5,6,7].map(e=>Math.floor(t/64**e)%64)}function _p(t){let e=[...gc(Date.now()),...gc(performance.now()*1e6)],
n=crypto.getRandomValues(new Uint8Array(t));for(let r=0;r<t;r++)n[r]=n[r]^e[r%e.length];return n}var wc={now:()=>Date.now(),
monotonic:()=>performance.now(),timer:(t,e)=>new Ei(setTimeout(e,Math.min(Math.max(t,0),2147483647))),random:()=>Math.random(),
randomBytes:_p};var v="0.2.0",me='Keep one version of holdfast, and run "npm ls holdfast" to find the other';function Lp(t){return t("defineCommand")?"ioredis":t("createScript")?"upstash":t("sendCommand")?t("EVAL")?"node-redis":"\
command":(t("customCommand")||t("send"))&&t("get")?"command":void 0}function Wr(t){if(Array.isArray(t))throw new E('Expe\
cted an adapter but got an array. Pass one adapter, such as ioredis(client), or combine several with "holdfast/quorum".');
let e=r=>typeof Object(t)[r]=="function",n=Lp(e);if(n){let r=n==="upstash"?"upstash(client)":"the adapter";throw new E(`\
Expected an adapter but got a raw client. Wrap it in ${r} from "holdfast/${n}".`)}if(!e("set")||!e("eval"))throw new E("\
Expected an adapter. Call the one for your backend and pass its result, such as ioredis(client), durableObject(env.LOCKS\
), upstash.fromEnv(env), database(pool) or memory().");return bi(t),t}function bi({holdfastVersion:t=v}){if(t!==v)throw new E(
`holdfast ${v} cannot use an adapter or a quorum from holdfast ${t}. ${me}.`)}var Wt={min:100,max:1e3,factor:1.12,jitter:.5},Pp=5;function Gt(t,e,n){let r=Math.min(n.max,n.min*n.factor**(t-1));return ki(
Math.min(n.max,r*(1+n.jitter*(2*e-1))))}function ki(t){return Math.max(Pp,Number(t)||0)}var Np={ms:1,s:1e3,m:6e4,h:36e5},Ip=[[/^(|ms|msecs?|milliseconds?)$/i,1],[/^(s|secs?|seconds?)$/i,1e3],[/^(m|mins?|minutes?)$/i,
6e4],[/^(h|hrs?|hours?)$/i,36e5],[/^(d|days?)$/i,864e5],[/^(w|weeks?)$/i,7*864e5]];function Ye(t){let[,e,n=""]=/^(\d+|\d*\.\d+) *([a-z]*)$/i.
exec(t.trim())??[],[,r=Number.NaN]=Ip.find(([s])=>n!=="M"&&s.test(n))??[],o=Number(e)*r;return o===1/0?Number.NaN:Number.
isInteger(o)?o:Number(o.toFixed(3))}function Gr(t){return Number.isNaN(Number(t))}function Kr(t){if(t>864e5&&t%864e5===0)
return`${t/864e5}d`;let[e,n]=Object.entries(Np).reverse().find(([,r])=>t>=r&&t%r===0)??["ms",1];return`${t/n}${e}`}var Ri="t[\\w-]{22}";var Si=new RegExp(`^[.?]?${Ri}(?::(\\*|\\d*))?(?: (.*))?$`,"s"),Ec="ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz\
0123456789-_",Dp=528,Mp=10,Qr=class{#e;#t=new Uint8Array;#n=0;#r=0;constructor(e){this.#e=e}mint(e,n="",r=1){let o=this.#e.
now();(this.#n===this.#t.length||Math.abs(o-this.#r)>Mp)&&(this.#r=o,this.#t=this.#e.randomBytes(Dp),this.#n=0);let i=[];
for(let l=this.#n+22;this.#n<l;this.#n++)i.push(Ec.charCodeAt(this.#t[this.#n]%Ec.length));let a=String.fromCharCode(...i),
c=r>1?`t${a}:${r===1/0?"*":r}`:`t${a}${n}`;return e?`${c} ${e}`:c}},Ti=t=>t[0]==="t"&&Si.test(t),bc=t=>t[23]===":",kc=t=>t[0]===
"?",Xe=t=>t[0]===".",Vr=t=>Xe(t)&&Ti(t.slice(1)),ze=(t,e)=>t===e||t==="?"+e,Me=t=>t.replace(/^[.?]/,""),F=t=>t.slice(0,23),
qe="sub(1, 23)";function Rc(t){let e=/^[.?]?(t[\w-]+)/.exec(t)?.[1];return e?.length===23?e:void 0}var Sc="match('^([.?]\
?)(t[%w_-]+)')",H=t=>Si.exec(t)?.[2]||void 0,Tc="match('^[.?]?(t[%w_-]+):?[%d*]* (.*)$')",Yr=t=>/^[.?]?t[\w-]+:/.test(t),
Xr="find('^[.?]?t[%w_-]+:')",bt=(t="")=>/^\??t[\w-]+:0/.test(t),Jn="find('^%??t[%w_-]+:0')";function ce(t){let e=t.length>
24&&Si.exec(t)?.[1];return e==="*"?1/0:Number(e)||1}var Oc="match('^t[%w_-]+:([%d*]+)')",Ac=t=>`t${t}:`,xc="'t' .. fence\
 .. ':'",Kt=(t="")=>/^t(\d+):$/.exec(t)?.[1],zr="match('^t(%d+):$')";var qp="<malformed address> (check its scheme, remove any quotes, which docker run --env-file keeps, and percent-encode \
its password)",Fp=/getaddrinfo \w+ |parse URL from |Invalid URL: |includes credentials: |connection string: |for url \((?=\S*password=)/,
$p=/connect E[A-Z]+ /,Up=/^\/+[^/]*[:@]/,Hp=/\b\w+:\/\/(<secret>@)?/,jp=/\[[\da-f:.]+\]/i,Bp=/:(?:\d{0,5}|(\d{4,5}):\1|undefined|NaN|\$[{(]?(?:[A-Z_]+_|PG)?PORT[})]?)(?=[/,"')]|:?$)/g;
function Wp(t){let e=t.replace(Hp,"").replace(jp,"").replace(Bp,"");return/[:@=]/.test(e)}function Cc(t,e,n){let r=e.exec(
t);if(!r)return t;let o=r.index+r[0].length,s=t.slice(o),[i=""]=s.trim().split(/\s/,1);return n(i)||/password ?=|"password"/i.
test(s)?t.slice(0,o)+qp:t}function vc(t){let e=Cc(t,Fp,Wp);return Cc(e,$p,n=>Up.test(n))}var Gp="(?<=^|[^A-Za-z_-]|\\\\[a-z]|(?:%|\\\\x|\\\\u00)[\\dA-Fa-f]{2})",Kp=/^[a-z]+([_-][a-z]+)+$/;function Lc(t){let e=new RegExp(
`${Gp}${Ri}(?![\\w-])`,"g");return t.replace(e,n=>Kp.test(n)?n:"<token>")}function Fe(t){return Lc(t).replace(/:\/\/[^\s"/?]*@/g,
"://<secret>@").replace(/:\/\/[^\s"']*/g,e=>e.replace(/^.*@/,"://<secret>@")).replace(/(Bearer )[^\s"']+/gi,"$1<secret>")}
function Qp(t){return Lc(t).replace(/(password ?= ?)[^\s&]+/gi,"$1<secret>")}function Oi(t){let e=t.indexOf("://"),n=t.lastIndexOf(
"@"),r=e>=0&&n>e;return Qp(r?`${t.slice(0,e)}://<secret>${t.slice(n)}`:t)}var _c=1e3;function Zn(t){return t.length>_c?`${t.
slice(0,_c)}\u2026 (${t.length} characters)`:t}function Qt(t){return t.replace(/(^|[^.])\.+$/,"$1")}function Vt(t){return Zn(
Oi(`${JSON.stringify(t)}`))}var Vp=/([?&](?:_token|authToken)=)[^\s&)]+/g;function _(t,e=3){try{let{message:n,code:r,cause:o,
errors:s}=Object(t),i=o??s?.[0],a=`${n||r||t}`.replace(/, command was:[\s\S]*/,""),c=vc(Fe(a)).replace(Vp,"$1<secret>"),
l=i&&e?_(i,e-1):"";return l&&l!=="[object Object]"?`${c}: ${l}`:c}catch{return"an unreadable error"}}var R="+",j=".",Z="!",Yt=",",fe=16,Je=24,er=8*Je,pe=er-Je,Ze=17e11,re=1e12,kt=3e3,Xt=11e3,tr=Xt+1e3,nr=6e4,zt=200,xe=2e4,
rr=.5,Jt=.25,Jr=64,Zt=1e3,Zr="holdfast:flight.",eo=257,to=2147483647,no="stored",en="ended";var X="fence.7t5:",z="queue.b0v5:",tn="result.qdb:",Ue="shared.nla:",Ai=[X,z,tn,Ue],Rt=({lock:t,record:e})=>[t,e,z+t],nn=t=>[
...Rt(t),Ue+t.lock],ro=({lock:t,record:e})=>[t,e,tn+t];function oo(t){return Zr+Pc(t,(e,n)=>(e*eo+n)%to)}function Pc(t,e){
let n=0;for(let r=0;r<t.length;r++){let o=t.codePointAt(r);if(o<128){n=e(n,o);continue}let s=1;for(o>2047&&(s=2),o>65535&&
(s=3,r++),n=e(n,65408>>s&255|o>>6*s);s-- >0;)n=e(n,128|o>>6*s&63)}return n}function $e(t,e){return typeof t!="string"||t.
length>e||/\p{Cs}/u.test(t)?!1:t.length*3<=e||Pc(t,n=>n+1)<=e}function so(t,e){if(!e||!$e(e,1024)||!$e(t,1024))return;let n=t+
e;if(!Ai.some(r=>n.startsWith(r)))return{name:e,lock:n,record:X+n}}var xi=80;function Yp(t){let e=Oi(t);return e.length<=xi?JSON.stringify(e):`${JSON.stringify(`${e.slice(0,xi)}\u2026`)} \
(${t.length} characters)`}function Ci(t){if(typeof t=="string")return Yp(t);if(typeof t=="bigint")return"a BigInt";if(Object(
t)!==t)return String(t).slice(0,xi);let e=Object.prototype.toString.call(t).slice(8,-1);return e==="Object"?"an object":
e==="Array"?"an array":`a value of type ${e}`}function He(t,e,n){throw new E(`${t} must be ${n}, but got ${Ci(e)}.`)}function S(t,e,n){
He(`"${t}"`,e,n)}function io(t,e,n,r){let o=n.find(s=>Object(e)[s]!==void 0);if(o)throw new E(`${t}() does not support "${o}\
". ${r}`)}function rn(t,e){let n=typeof e=="number"||typeof e=="string"?Number(e):0;n>0&&n<1e3&&S(t,e,`"${n}s" or "${n}m\
s" (a bare number below 1000 is ambiguous)`)}function et(t,e,n,r,o,s,i=String){if(typeof n=="number"&&n>=r&&n<=o)return n;
let a=o===1/0?`of at least ${i(r)}, or Infinity`:`from ${i(r)} to ${i(o)}`;S(t,e,`${s} ${a}`)}var ao=t=>Number.isSafeInteger(
t)||t===1/0?t:void 0;function L(t,e,n,r){let o=typeof e=="string"?Ye(e):e;return et(t,e,ao(o),n,r,'a duration (whole mil\
liseconds, or a string such as "250ms", "30s", "5m" or "1h")',Kr)}function on(t){return rn("ttl",t),L("ttl",t,20,864e5)}
function vi(t,e){let n=Object.getPrototypeOf(Object(t));if(n===Object.prototype||n===null)return;let r=e.find(o=>o in n&&
!Object.hasOwn(Object(t),o));if(r)throw new E(`The option "${r}" is inherited, as from a class's getter. Pass it in a pl\
ain object.`)}function Nc({length:t},e){if(!(t>0))throw new E(`With "ifAvailable", the callback also runs if the lock is\
 held, so it must declare a parameter for the lease. ${e}`)}function ve(t,e,n){let r=Object.keys(Object(t)),o=!r.length&&
Object.prototype.toString.call(t)!=="[object Object]";typeof t=="function"&&S(e,t,"an object (the callback is the last a\
rgument of request)"),(Object(t)!==t||o)&&S(e,t,"an object"),vi(t,n);let s={};for(let i of r){let a=Object(t)[i];if(a!==
void 0){if(!n.includes(i))throw new E(`Unknown option ${Ci(e==="options"?i:`${e}.${i}`)}. Valid options: ${n.join(", ")}\
.`);s[i]=a}}return s}function Ic(t,e){let n=so(t,e);if(n)return n;let r="string of 1 to 1024 bytes";throw(typeof e!="str\
ing"||!e)&&He("The lock name",e,`a ${r}, such as "invoice:42"`),$e(e,1024)||He("The lock name",e,`a well-formed ${r}`),new E(
`The lock name ${Ci(e)} is reserved. With its prefix, it must not start with ${Ai.join(" ")}`)}var Xp=9e5,zp=3650*864e5;function co(t,{heldBy:e,expires:n=!1}){let{minHold:r=0,ttl:o=3e4}=t,s=Math.max(o,r),{mode:i,limit:a=i===
"shared"?1/0:1,steal:c=!1}=t;if(a>1&&(c||i==="exclusive"))throw new E(`${c?"steal: true":'mode: "exclusive"'} allows onl\
y one holder. Remove "limit" or "mode".`);let l=t.maxHold==null?Math.max(Xp,s):Jp(t,o),u=e==="lease"&&r>0,{renew:d=!n&&!u}=t,
{wait:m=1e4,maxAttempts:f=1/0,retry:h=Wt,fence:p=!0}=t;return{wait:m,maxOutage:t.maxOutage,maxAttempts:f,retry:h,renew:d,
fence:p,fair:t.fair,owner:t.owner,signal:t.signal,waitUntil:t.waitUntil,skipIfHeld:t.skipIfHeld,ifAvailable:!!(t.ifAvailable||
t.skipIfHeld),ttl:s,minHold:r,maxHold:l,heldBy:e,outlastsMaxHold:e==="callback"&&t.maxHold==null,limit:a,steal:c,commandTimeout:Math.
min(t.commandTimeout??5e3,s),recordTtl:s+(l===1/0?864e5:Math.min(l,zp))+36e5}}function Jp(t,e){let n=L("maxHold",t.maxHold,
1,1/0);if(n>=e)return n;let r=Kr(e);return t.ttl!==void 0&&S("maxHold",t.maxHold,`no shorter than "ttl", so at least ${r}`),
Gr(t.maxHold)||S("maxHold",t.maxHold,`"${n}s" or "${n}ms" (below ${r}, it needs a unit)`),n}function lo(t,{retry:e},n){let r=typeof e==
"function"?e(t):Gt(t,n.random(),e);return typeof r=="string"?Ye(r)||Number(r):r}function je({ifAvailable:t,wait:e}){return!t&&
e>0}function tt(t){return t.maxOutage!==void 0&&!je(t)}var w=class extends Error{name="AdapterError";constructor(e,n={}){super(e,n);let{cause:r,...o}=n;Object.assign(this,o)}},
_i=t=>Object(t).name==="AdapterError";function nt(t){if(_i(t))return t;let{definitive:e,hint:n}=Object(t);return{definitive:e===
!0,hint:typeof n=="string"?n:void 0}}var Zp=/is not (a function|iterable|an object|a constructor)|(read|set|access) propert|must be (an? |of type)|Illegal invocation/,
eh={hint:"The client failed, which an outage can also cause. If this persists, check its version, its options and its ad\
apter",isPermanent:!1},Dc="Check the server's TLS certificate. To trust its CA in Node.js, set NODE_EXTRA_CA_CERTS",Mc="\
Enable TLS on the server, or connect without it",th=[[/^(CERT_HAS_EXPIRED|ERR_TLS_CERT_ALTNAME|(DEPTH_ZERO_)?SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY))/,
Dc,!0],[/invalid peer certificate|certificate is not trusted/,Dc,!0],[/server does not support SSL/,Mc,!0],[/^ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG) /,
Mc,!1],[/^ERR_SSL_\w*(UNSUPPORTED_PROTOCOL|PROTOCOL_VERSION) /,"Use a TLS version that the client and server both suppor\
t",!0],[/^ERR_(INVALID_URL|SOCKET_BAD_PORT) /,"Check the URL",!0]];function or(t){let{name:e,code:n,message:r}=Object(t);
return e==="ReferenceError"||e==="TypeError"&&(Zp.test(r)||/^ERR_INVALID_ARG/.test(n))}function sn(t){try{if(or(t))return eh;
for(let e=t,n=0;e&&n<4;n++){let{code:r,message:o,cause:s,sourceError:i,errors:a}=Object(e),c=th.find(([l])=>l.test(`${r}\
 ${o}`));if(c)return{hint:c[1],isPermanent:c[2]};e=s??i??a?.[0]}}catch{}}var nh=/\b(HTTP|status:?) 429\b|too many requests|temporarily rate-limited/i,rh=1e3,oh=["rate-limited","unanswered","blo\
cked","overtaken"],A=class extends Error{name="FailureError";failure;constructor(e){super(e.text),this.failure=e}};function he(t){
return{kind:"timeout",text:`did not respond within ${Math.round(t)} ms`,hint:"",refused:!1,retryable:!0,situation:"unans\
wered"}}function sh(t){let{digest:e,code:n,$$typeof:r}=Object(t);return typeof e=="string"||n==="NEXT_STATIC_GEN_BAILOUT"||
typeof r=="symbol"}function T(t,e=n=>({text:n})){if(Object(t).name==="FailureError")return t.failure;let{text:n,known:r}=e(
Qt(_(t)));if(sh(t))return{kind:"control-flow",text:n,hint:"",refused:!0,retryable:!1,controlFlow:t};let o=nt(t),s=ah(t,o,
r),i=o.retryAfter===1/0,a=ih(o,n),c=a==="rate-limited"?rh:o.retryAfter;return{...s,text:n,hint:Fe(o.hint??"")||s.hint,retryAfter:i?
void 0:c,endsWait:i,situation:a,marks:o.marks}}function ih({kind:t,retryAfter:e},n){let r=!e&&nh.test(n);return oh.find(
o=>o===t)??(r?"rate-limited":void 0)}function ah(t,e,n){if(e.kind==="permanent")return{kind:"permanent",hint:"",refused:!1,
retryable:!1};if(e.definitive)return n??{kind:"unknown",hint:"",refused:!0,retryable:!!e.retryAfter};let r=sn(t);return r?.
isPermanent?{kind:"permanent",hint:r.hint,refused:!1,retryable:!1}:r?{kind:"configuration",hint:r.hint,refused:!1,retryable:!0}:
n||{kind:"unknown",hint:"",refused:!1,retryable:!0}}function uo(t,e){let n=JSON.stringify(e).slice(1,-1),r=t.text.replaceAll(
e,"<result>").replaceAll(n,"<result>");return new A({...t,text:r})}function Li(t,{mono:e,wall:n}){return Math.max(t.monotonic()-e,t.now()-n)}function Be(t){return t-t/100-2}function an(t){
return Math.min(t/10,25)}function Pi(t,e,{ttl:n,renew:r}){let o=r?n/10:an(n);return Be(e.left)-Li(t,e)>o}function qc({ttl:t,
renew:e,commandTimeout:n}){return Math.max(n,e?t*2/3:t/3)}var St=class{mono=-1/0;#e=-1/0;#t;constructor(e){this.#t=e}left(){
return Math.min(this.mono-this.#t.monotonic(),this.#e-this.#t.now())}extend({mono:e,wall:n},r){let o=Math.min(e-this.#t.
monotonic(),n-this.#t.now())+r;return o>this.left()&&(this.mono=e+r,this.#e=n+r),o}},Ni=25;function mo(t){return Math.min(
Ni,t/10)}function sr(t,e,n){let r=t.timer(e,()=>{r=t.timer(0,n)});return{cancel:()=>r.cancel()}}function P(t,e,n,r){return new Promise(
(o,s)=>{let i,a=!1,c=u=>{l(),s(u)},l=()=>{a=!0,i?.cancel(),r?.abandon===c&&(r.abandon=void 0)};if(n.then(u=>{l(),o(u)},c),
r?.cancelled)return s(r.cancelled.reason);r&&(r.abandon=c),i=sr(t,e,()=>c(new A(he(e)))),a&&i.cancel()})}function Tt(t,e,n,r){
return new Promise((o,s)=>{if(n.cancelled)return s(n.cancelled.reason);let i=l=>{c.cancel(),s(l)},a=()=>{c.cancel(),n.abandon===
i&&(n.abandon=void 0),o()},c=t.timer(e,a);n.abandon=i,r?.(a)})}var ch={unknown:[1,6,12,24],single:[6,12,24],pool:[1]},rt=class{#e;#t;#n=0;#r=!1;constructor(e,n){this.#e=n,this.#t=lh(e)}startRelease(){
this.#r=!1}send(e,n){let{clock:r,cancellation:o,startedAt:s,sentAt:i=s,endsAt:a}=n;if(o?.cancelled)return Promise.reject(
o.cancelled.reason);let c=Math.max(1,Math.min(this.#e-(i-s),a-i)),l=this.#s(e,n,c);return P(r,c,l,o).catch(u=>(this.#i(u,
o),this.#o(l,e,n)))}async#o(e,n,r){let{clock:o,cancellation:s,startedAt:i,repeatsInPlace:a,lastRepeatAt:c=1/0}=r,l=e,u=i+
this.#a,d=a?r.endsAt:Math.min(r.endsAt,u),m=Math.min(i+this.#e,d);for(;m<d;){let f=Math.max(m,o.monotonic());if(f>=d||r.
onOverdue?.()==="give up")break;s?.throwIfCancelled(),m=Math.min(f+this.#e,d);let h=f<=c&&m>c;(f>=u||h)&&(this.#r=!0,l=uh(
l,this.#s(n,r,m-f)),u=f+this.#a);try{return await P(o,m-f,l,s)}catch(p){this.#i(p,s)}}throw this.#r=!0,new A(he(Math.max(
1,m-i)))}#s(e,{clock:n,endsAt:r,usefulUntil:o=r,onSent:s},i){if(this.#r&&this.#n++,this.#r=!1,this.#n===0)return fo(e,i,
s);let a=n.monotonic(),c=this.#t==="unknown"?Math.min(this.#a,o-a):0;return fo(e,Math.max(i,c),s).then(l=>(n.monotonic()-
a<this.#e&&(this.#n=0),l))}#i(e,n){n?.throwIfCancelled();let{kind:r,situation:o}=T(e);if(r!=="timeout")throw o==="unansw\
ered"&&(this.#r=!0),e}get#a(){let e=ch[this.#t];return this.#e*(e[this.#n]??Math.max(...e))}};function fo(t,e,n){let r;try{
r=Promise.resolve(t(e))}catch(o){r=Promise.reject(o)}return n?.(r),r}function lh({transport:t,servers:e}){if(e)return"po\
ol";let n=t?.connection;return n==="single"||n==="pool"?n:"unknown"}function uh(t,e){return Promise.race([e,t.catch(()=>e)])}var Fc=50,dh=10;function $c(t,e){return e.maxOutage===void 0?void 0:new Ot(t,e)}var Ot=class{#e;#t;#n;#r=1/0;#o;constructor({
background:e},n){let{maxOutage:r=1/0,minHold:o}=n;this.#e=e,this.#n=r;let s=o>0&&!je(n);this.#t=s?1/0:r/dh}get endsAt(){
return this.#r+this.#i}get isMissedInStall(){return this.#e.monotonic()-this.endsAt>Fc}start(e){this.#r<1/0||(this.#r=e+
this.#n,this.#t<1/0&&this.#s())}stop(){this.#o?.timer.cancel(),this.#o=void 0,this.#r=1/0}carryOver(){this.#n=Math.min(this.#n,
this.endsAt-this.#e.monotonic())}#s(){let e=this.#e.monotonic()+this.#t,n=this.#e.timer(this.#t,()=>{this.#r+=this.#i,this.#s()});
this.#o={dueAt:e,timer:n}}get#i(){if(!this.#o)return 0;let e=this.#e.monotonic()-this.#o.dueAt;return e>Fc?e:0}};function ot({emit:t,clock:e},{keys:n,settings:r},{since:o,attempts:s=1,...i}){let a=e.monotonic()-o;t({type:"failed",name:n.
name,ms:a,attempts:s,owner:r.owner,...i})}function ye(t,e){if(!t)return e;let n=()=>{};return fh(t,new Promise(r=>{n=r})),mh(e,n)}async function mh(t,e){try{return await t}finally{
e()}}async function fh(t,e){try{await(typeof t=="function"?t(e):t.waitUntil(e))}catch{}}var po=()=>new w("cancelled",{definitive:!0}),ho=()=>new w("cancelled"),J=class{cancelled;abandon;cancel(e){this.cancelled??=
{reason:e},this.abandon?.(e)}throwIfCancelled(){if(this.cancelled)throw this.cancelled.reason}};var ph="eval evalsha set get del pttl pexpire time scan @sortedset",hh=`${X}* ${z}* ${Ue}* and ${tn}*`,Ii=`Grant this us\
er ACL permissions for ${ph}, on this key and on ${hh}`,yh="On Upstash, do not use the read-only token",cn="Check that R\
edis is running and the URL is correct",Uc="Use Redis 6.2 or later",gh="This server does not seem to allow TIME in scrip\
ts, so only exclusive locks with fence: false work",wh='Run "npx --no-install holdfast doctor" to check that this server\
 is compatible',Eh='Connect to the primary. After a failover, reconnect the client, which ioredis does with "clientOptio\
ns" from holdfast/ioredis',bh=`Check the server's disk. "stop-writes-on-bgsave-error no" keeps the locks working, but ri\
sks the unsaved writes`,kh=[{pattern:/temporarily rate-limited/,kind:"capacity",hint:"Send fewer requests, or ask Upstas\
h support to lift the limit",retryable:!0,mayHaveWritten:!0},{pattern:/ERR This database has (been suspended|reached)/,kind:"\
capacity",hint:"Upgrade the plan of this database, or raise its budget"},{pattern:/^(NOAUTH|WRONGPASS|ERR Protocol.*unauth|ERR (AUTH|invalid password)|Unauthorized|HTTP 40[13])/,
kind:"authentication",hint:"Check the password or token"},{pattern:/^NOPERM.* '(eval|EVAL)/,kind:"no-scripts",hint:`${Ii}\
. ${yh}`},{pattern:/^NOPERM/,kind:"permission",hint:Ii},{pattern:/^(ERR )?(The user executing the script|ACL failure in script)/,
kind:"permission",hint:Ii,mayHaveWritten:!0},{pattern:/command is not allowed from script/,kind:"no-time",hint:gh,mayHaveWritten:!0},
{pattern:/^WRONGTYPE/,kind:"configuration",hint:"This key holds other data. Use a different lock name"},{pattern:/^OOM/,
kind:"capacity",hint:"Free some memory or raise maxmemory, but do not enable eviction, which loses locks"},{pattern:/^ERR DB capacity/,
kind:"capacity",hint:"Delete some keys or upgrade your plan"},{pattern:/^(ERR max .*size|HTTP 413)/,kind:"capacity",hint:"\
Use a shorter lock name or a smaller result"},{pattern:/Too many subrequests/,kind:"capacity",hint:'Decrease "wait", or \
raise the subrequest limit of this Worker'},{pattern:/^ERR max .*requests? limit/,kind:"capacity",hint:"Raise the reques\
t quota or poll less often"},{pattern:/^ERR max .*(clients|connections)/,kind:"capacity",hint:"Close some connections or\
 raise the connection limit",retryable:!0},{pattern:/^(ERR )?unknown( redis)? command called/i,kind:"configuration",hint:Uc,
mayHaveWritten:!0},{pattern:/^(ERR )?unknown command/i,kind:"configuration",hint:Uc},{pattern:/^(MOVED|ASK) /,kind:"conf\
iguration",hint:"This is a Redis Cluster, so use a cluster client"},{pattern:/^CROSSSLOT/,kind:"configuration",hint:"Use\
 a server that assigns keys to slots as Redis Cluster does"},{pattern:/^DENIED/,kind:"configuration",hint:"Set a passwor\
d on the server"},{pattern:/^MISCONF/,kind:"unavailable",hint:bh,retryable:!0},{pattern:/^NOREPLICAS/,kind:"unavailable",
hint:"Check that the replicas are connected",retryable:!0},{pattern:/^READONLY/,kind:"unavailable",hint:Eh,retryable:!0},
{pattern:/^(LOADING|MASTERDOWN|CLUSTERDOWN|TRYAGAIN|BUSY|NOSCRIPT|HTTP 429)/,kind:"unavailable",hint:"Try again later",retryable:!0},
{pattern:/^(ERR )?(syntax error|wrong number of arguments|Error compiling script)/,kind:"permanent",hint:wh,mayHaveWritten:!0},
{pattern:/last fence of this name is too large/,kind:"configuration",hint:`Fix the server's clock, and delete this lock'\
s ${X} key while the lock is free`,retryable:!0,mayHaveWritten:!0},{pattern:/^HTTP (30\d|40[457]|410)/,kind:"configurati\
on",hint:"Check the URL",retryable:!0,mayHaveWritten:!0}],Rh=/^(Command failed: |ERR Error running script.*?: (?=@user_script)|@user_script: ?\d+: |-)+|( script: (\w+, )?on @user_script:\d+|\sstack traceback:[\s\S]*)$/g;
function oe(t){return T(t,e=>{let n=Qt(e.replace(Rh,"")),r=kh.find(({pattern:c})=>c.test(n));if(!r)return{text:n};let{kind:o,
hint:s,retryable:i=!1,mayHaveWritten:a}=r;return{text:n,known:{kind:o,hint:s,retryable:i,refused:!a}}})}function Hc(t){let{
kind:e}=T(t);return e==="no-time"||e==="permission"}function jc({kind:t,text:e}){return(t==="unknown"||t==="permanent")&&
e.startsWith("ERR ")}function Bc({text:t}){return/^(NOPERM|MOVED|ASK|CLUSTERDOWN) /.test(t)}function Wc(t){return/\bTRYAGAIN\b/.
test(T(t).text)}var Sh=`${cn}. If this persists after a failover, reconnect the client, which ioredis does with "clientOptions" from hol\
dfast/ioredis`;function Gc(t){return typeof t=="string"?Fe(t):void 0}function ir({server:t,advice:e,sharesProcess:n}={}){
return{server:Gc(t),advice:Gc(e),sharesProcess:n}}function Kc(t){let e=(t.servers??[t]).map(({transport:o})=>o&&ir(o)),[
n]=e;return e.every(o=>o?.server===n?.server)&&n||{server:"The quorum",advice:"Check that its servers are running"}}function ln(t,{
hint:e,kind:n}){if(e)return e;let{server:r,advice:o,sharesProcess:s}=Kc(t);return o??(r?"Try again later":s&&n==="timeou\
t"?Sh:cn)}function se(t,e){let n=t.redisErrors===!1?T(e):oe(e);return{...n,hint:ln({transport:t},n)}}function $(t,e,n,r){
let{kind:o,errors:s}=r,i=s?r.text:Zn(r.text),a=Object.assign(new Error(i),r.marks),c=Kc(t).server?.replace(/^The /,"the ")??
"Redis",l=o==="timeout"?`: ${c} ${i}`:` on ${c}: ${i}`,u=`Could not ${n} ${JSON.stringify(e)}${l}. ${ln(t,r)}.`;return new Xn(
u,{lockName:e,cause:a,errors:s??[a]})}var Th={min:50,max:5e3,factor:2,jitter:1},Qc=50,Vc=-1/0;async function ke(t,e,n){let{store:r,clock:o,name:s,commandTimeout:i,
cancellation:a=new J,usefulUntil:c,onSent:l}=t,{began:u=o.monotonic(),until:d=u+i,pace:m=new rt(r,i)}=t,f;for(let h=1;;h++){
let p=f?o.monotonic():u,y=f?d:Math.max(u+i,d);try{return await n(I=>m.send(I,{clock:o,cancellation:a,startedAt:p,sentAt:o.
monotonic(),endsAt:y,usefulUntil:c,onSent:l}))}catch(I){f=Ch(f,T(I),d-o.monotonic())}if(!Oh(f,d-o.monotonic(),t))break;t.
onRetry?.(f);let g=xh(f,h,d-o.monotonic(),o.random());if(!await Tt(o,g,a).then(()=>!0,()=>a.cancelled!==void 0))break}throw f.
controlFlow??$(r,s,e,f)}function st({store:t,clock:e},{commandTimeout:n},r,o,s){return ke({store:t,clock:e,name:r,commandTimeout:n},
o,s)}function Oh(t,e,{policy:n,cancellation:r}){return t.controlFlow||!Ah(t,n)||r?.cancelled?!1:e>=(t.retryAfter??0)+Qc}
function Ah(t,e){return e==="release"&&t.kind==="permanent"?!0:e==="wait"&&t.endsWait?!1:t.retryable}function xh({retryAfter:t=0},e,n,r){
return t+Math.min(Gt(e,r,Th),(n-t)/2)}function Ch(t,e,n){return t&&e.retryable&&(e.kind==="timeout"||e.kind==="quorum")&&
n<Qc?t:e}async function vh({background:t,cleanUps:e},n,r,o,{pace:s,onSent:i}){let{commandTimeout:a}=n.claim.settings,{name:c}=n.claim.
keys,l=new J,d=ke({store:r,clock:t,name:c,commandTimeout:a,until:o,cancellation:l,pace:s,onSent:i},"clean up lock",f=>r.
release(n,f)),m={until:o+a,settled:()=>d,end:()=>l.cancel(po())};e.add(m,t.monotonic());try{await d}finally{e.delete(m)}}
async function Re(t,e,n={}){let{claim:r}=e,{ttl:o,waitUntil:s}=r.settings,i=t.clock.monotonic(),a=!0,c=d=>{a=!1,ot(t,r,{
during:"clean-up",error:d,since:i})},u=(n.servers??t.store.servers??[t.store]).map(d=>vh(t,e,d,i+o,n).catch(c));return await ye(
s,Promise.all(u)),a}var yo=class t{claim;mayBeGranted=!1;#e;#t;#n;#r=!1;#o=0;#s=0;#i=!1;#a;#c=!1;#l=!1;constructor(e,{keys:n,settings:r},o,s){
let i=e.tokens.mint(r.owner,o.tag??e.store.tag,r.limit);this.claim={keys:n,settings:r,token:i},this.#e=e,this.#t=o,this.#n=
s}next({isSpent:e}){let n=this.#t.hasReleased?.();return n&&this.mayBeGranted&&this.cleanUp(this.#t.leave?.()),n||e?new t(
this.#e,this.claim,this.#t,this.#n):(this.#o=0,this)}onSent(e){let n=this.#e.clock.monotonic();this.#o++,this.#s=n,e.then(
()=>this.#f(n),()=>{})}onEarlyGrant(){this.#r=!0,this.mayBeGranted=!0}onOverdue(){this.#i=!0,this.mayBeGranted=!0}onInterrupted(){
this.#o>0&&(this.mayBeGranted=!0)}onFailure({refused:e,situation:n}){if(this.#t.hasReleased?.())return;let o=this.#e.clock.
monotonic()-this.#s>=Be(this.claim.settings.commandTimeout);n==="unanswered"&&o&&this.onOverdue(),e&&this.#o<=1||(this.mayBeGranted=
!0)}cleanUp(e){if(!this.#a)return this.#a={claim:this.claim,purpose:this.#m,address:e},this.#u(this.#a)}get#m(){return this.#i?
"overdue cleanup":this.#r?"undo":"cleanup"}async#u(e){this.#c=!0,this.#l=!1,this.#n.startRelease();let n=this.#e.store.servers?
void 0:this.#n;await Re(this.#e,e,{pace:n,onSent:r=>this.#d(r)}),this.#c=!1}#d(e){e.then(()=>this.#l=!0,n=>this.#l||=T(n).
situation!=="unanswered")}#f(e){let{clock:n,isClosed:r,store:o}=this.#e;if(!this.#a||r||o.servers)return;let s=this.#l&&
!this.#c,i=this.#i||n.monotonic()-e>this.claim.settings.commandTimeout;(s||!i)&&this.#u(this.#a)}};var Di=Symbol.for(`holdfast.locks.${v}`);function Yc(t,e){let n=Object(t)[Di];if(n)return n();throw typeof Object(t).request!=
"function"?new E(`The first argument of ${e}() must be the result of createLocks(adapter).`):new E(`${e}() needs the res\
ult of createLocks() from the same version of holdfast. ${me}.`)}function Se(){return new zn("Cannot use these locks bec\
ause close() was called.")}function Xc(t){return{now:()=>t.now(),monotonic:()=>t.monotonic(),timer(e,n){let r=t.timer(e,
n);return r.unref(),r},random:()=>t.random(),randomBytes:e=>t.randomBytes(e)}}var Mi=new WeakMap;function _h(t){let e=Mi.get(t);if(e)return e;let n=new Set,r=()=>{for(let s of[...n])s()},o={callbacks:n,
listener:r};return Mi.set(t,o),t.addEventListener("abort",r),o}function zc(t,e){if(!t)return()=>{};if(t.aborted)return e(),
()=>{};let{callbacks:n,listener:r}=_h(t);return n.add(e),()=>{!n.delete(e)||n.size||(Mi.delete(t),t.removeEventListener(
"abort",r))}}var ar=class{cancellation=new J;wasWoken=!1;#e;#t;#n;#r;#o;#s;constructor(e,n,r){this.#e=e,this.#t=n,this.#n=r}run(e){let{
clock:n,waits:r,isClosed:o}=this.#e;if(o)return Promise.reject(Se());let s=this.#t;r.add(this,n.monotonic()),this.#o=zc(
s,()=>this.cancellation.cancel(s?.reason));let i=e();return this.#r=i,i}finish(){this.#o?.(),this.#e.waits.delete(this)}sleep(e){
return Tt(this.#e.clock,e,this.cancellation)}sleepUntilWoken(e){return Tt(this.#e.clock,e,this.cancellation,n=>{this.#s=
n})}wake(){this.wasWoken=!0,this.#s?.()}forgetWake(){this.wasWoken=!1,this.#s=void 0}get until(){return this.#n()}settled(){
return this.#r??Promise.resolve()}end(){this.cancellation.cancel(Se())}};async function un(t,e,n,r){if(t.isClosed)throw Se();
if(e?.aborted)throw e.reason;let o=new ar(t,e,()=>n);try{let s=await o.run(()=>r(o.cancellation));return o.cancellation.
throwIfCancelled(),s}catch(s){throw o.cancellation.throwIfCancelled(),s}finally{o.finish()}}var Lh=1e3,Ph=1e3,Nh="The backend then became unavailable, so the lock may be free by now.",Ih=`Its key has no expiry. I\
f it is not another library's lock, use a different lock name, because forceRelease(), "steal" and "holdfast reset" woul\
d delete that key.`,Dh='Numbers are in milliseconds: write "5s" for 5 seconds.',Mh='If a loop keeps acquiring this lock,\
 give that loop "fair: true".',qh="The holder is in this process. If this call is nested in that one, it waits for itsel\
f, because locks are not reentrant.";function Jc({clock:t,holds:e,store:n},{keys:r,settings:o,supportsFair:s,holder:i,calledAt:a,
attempts:c,isOutOfAttempts:l,outage:u}){let d=Math.round(t.monotonic()-a),m=i.owner||void 0,f=m?` (held by ${JSON.stringify(
m)})`:"",h=[Fh(`lock ${JSON.stringify(r.name)}${f}`,o,l,d)];u.hasRetried&&h.push(Nh),i.neverExpires&&h.push(Ih),o.wait>0&&
o.wait<100&&h.push(Dh),Uh(e,r.lock,o)&&h.push(qh),s&&h.length===1&&$h(n,o,d)&&h.push(Mh);let y=u.cause&&{cause:$(n,r.name,
"acquire lock",u.cause)};return new wt(h.join(" "),{lockName:r.name,waited:d,attempts:c,holder:m,...y})}function Fh(t,{wait:e,
maxAttempts:n},r,o){return e===0?`Did not wait for ${t}, because "wait" is 0. Retry once it has been released.`:r?`Gave \
up after ${n} ${n===1?"attempt":"attempts"} waiting for ${t}. Increase "maxAttempts" or retry later.`:`Timed out after ${o}\
 ms waiting for ${t}. Increase "wait" or retry later.`}function $h({transport:t},{limit:e},n){return!t||t.wakeups||e>1?!1:
n>=Ph}function Uh(t,e,{limit:n,wait:r,maxAttempts:o}){if(r===0||o===1||t.size>Lh)return!1;let s=[...t].find(a=>a.keys.lock===
e&&a.usable());return s?!(n>1&&n<1/0)||s.settings.limit===1:!1}var Hh=3e4,jh='The process also stalled until "maxOutage" had passed, so check for a blocked event loop',go=class{failure;holder;hasWaited=!1;hasReachedLimit=!1;#e;#t;#n;#r;#o=!1;#s=!1;#i=-1/0;constructor(e,n,r){
this.#e=e,this.#t=n,this.#n=r,this.holder=n.holder}onAcquired(){this.#a("acquired")}onHeld(e){this.#o=this.#s=!1,this.#r=
void 0;let n=!this.hasWaited;this.hasWaited=!0,this.holder=e,n&&this.#a("waiting")}#a(e){let{emit:n,clock:r}=this.#e,{keys:o,
settings:s}=this.#t,{calledAt:i,requestsSent:a}=this.#n;n({type:e,name:o.name,ms:r.monotonic()-i,attempts:a,owner:s.owner})}record(e){
this.failure=e,this.#r=e}recordLateGrant(){let e=ir(this.#e.store.transport).advice??'Increase "ttl" or avoid blocking t\
he event loop';this.record({...T("the lock expired before the response arrived"),hint:e})}recordSplitVote(){this.record(
{...T("the votes were split, and no caller was seen with a majority"),hint:"Check that every server of the quorum is run\
ning, or let the call wait for the lock"})}recordAtEndOfWait(e){e.refused?(this.failure=this.#c(e),this.#r=e):this.failure??=
this.#c(e)}#c(e){let{settings:n}=this.#t,{maxOutage:r=1/0,commandTimeout:o}=n,s=this.#n.waits?n.wait:1/0;if(Math.min(s,r)>=
o)return e;let i=r<s?"maxOutage":"wait";return this.#l(e,`"${i}" may also be too short for a round trip`)}#l(e,n){return{
...e,hint:`${ln(this.#e.store,e)}. ${n}`}}onRetry(){if(!this.#r)return;this.#o=!0,this.#e.clock.monotonic()-this.#i>=Hh&&
this.reportOutage({retrying:!0})}giveUp(){return this.failure&&this.#n.isMissedInStall&&(this.failure=this.#l(this.failure,
jh)),this.hasReachedLimit=!0,this.reportOutage()}reportOutage(e){let{clock:n,store:r}=this.#e,{calledAt:o,requestsSent:s}=this.#n,
i=this.failure??T("no attempt got a usable response"),a=$(r,this.#t.keys.name,"acquire lock",i),c=this.#s&&{repeated:!0};
return this.#s=!0,this.#i=n.monotonic(),ot(this.#e,this.#t,{during:"acquire",error:a,since:o,attempts:s,...e,...c}),a}endWithoutGrant(){
let{holder:e}=this;if(!e)throw this.reportOutage();if(this.#t.settings.ifAvailable)return;let{calledAt:n,requestsSent:r}=this.#n,
o=!this.#n.maySend(1),s={cause:this.#r,hasRetried:this.#o};throw Jc(this.#e,{...this.#t,holder:e,calledAt:n,attempts:r,isOutOfAttempts:o,
outage:s})}};var Zc=10;function Bh({began:t,calledAt:e,settings:n}){return je(n)?e+n.wait:tt(n)?1/0:t+n.commandTimeout}function Wh(t){
return je(t)?0:Math.min((t.maxOutage??0)/10,1e3)}var wo=class{waits;began;calledAt;attempts=0;requestsSent=0;#e;#t;#n;#r;#o;#s;#i;#a;#c=-1/0;constructor(e){
this.waits=je(e.settings),this.began=e.began,this.calledAt=e.calledAt,this.#e=e.settings,this.#r=Bh(e),this.#t=e.outageLimit,
this.#n=e.countEarlierRetries,this.#o=e.mayOverrun,this.#s=Wh(e.settings),this.#i=e.began}maySend(e){return(this.#n?.()??
0)+this.requestsSent+e<=this.#e.maxAttempts}countRequest(){this.requestsSent++}get endsAt(){return Math.min(this.#r,this.#m)}get attemptEndsAt(){
if(!this.#u)return this.endsAt;let e=Math.max(this.#r,this.#i+this.#e.commandTimeout);return Math.min(e,this.#m)}get isLimitedByMaxOutage(){
return this.#m<this.#r}get isMissedInStall(){return this.#t?.isMissedInStall??!1}get lastRepeatAt(){return this.isLimitedByMaxOutage?
this.#l:void 0}get#l(){return this.endsAt-Zc-Math.max(this.#a??0,this.#s)}get#m(){return this.#t?.endsAt??1/0}get#u(){return this.#o&&
this.attempts<=1}get knowsHolderExpiry(){return this.#c>this.#i}startAttempt(e){this.attempts++,this.#i=e,this.#t?.start(
e)}onReply(e){this.recordRoundTrip(e-this.#i)}recordRoundTrip(e){this.#a=Math.min(this.#a??1/0,e)}onHeld(e,n){this.stopOutageCount(),
n>=0&&(this.#c=e+n+1)}onFailure(e,n){n.situation==="rate-limited"&&this.onReply(e),n.situation==="blocked"&&this.stopOutageCount()}stopOutageCount(){
this.attempts>0&&this.#t?.stop()}carryOverOutageCount(){this.#t?.carryOver()}isCutShort(e){return!this.#u&&e>=this.endsAt-
1}hasTimeToRetry(e,n){let r=this.#l;return e>=this.endsAt-Zc||this.#i>=r?!1:n?.retryAfter&&n.situation!=="rate-limited"?
e+n.retryAfter<=r:!0}untilLastAttempt(e){return Math.max(0,this.#l-e)}untilHolderExpires(e){return this.knowsHolderExpiry?
Math.max(this.#c-e,1):1/0}attemptDuration(e){return Math.min(e-this.#i,this.#e.commandTimeout)}};function Eo({outcome:t}){return t==="spent"||t==="late"}var it=class{context;settings;pace;schedule;report;wait;earlyRequest;#e;#t;#n;#r;#o;constructor(e,n,r,o={}){
let s=e.clock.monotonic(),{calledAt:i=s,mayOverrun:a=!1,outageLimit:c=$c(e,r)}=o,{countEarlierRetries:l}=o,u=new wo({settings:r,
began:s,calledAt:i,mayOverrun:a,outageLimit:c,countEarlierRetries:l}),d=new ar(e,r.signal,()=>u.attemptEndsAt);this.context=
e,this.settings=r,this.pace=new rt(e.store,r.commandTimeout),this.schedule=u,this.wait=d,this.report=new go(e,{keys:n,settings:r,
holder:o.holder,supportsFair:!o.rejectsFair},u),this.#t=o.onBusy;let[m,f]=[()=>this.#p(),()=>d.wake()],h={keys:n,settings:r,
waits:u.waits,calledAt:i,began:s,pause:m,wake:f};this.#e=(o.store??e.store).begin(h),this.#n=new yo(e,h,this.#e,this.pace)}get claim(){
return this.#n.claim}get hasEarlyReply(){let e=this.#o;return e?.outcome!=="granted"?e!==void 0:Pi(this.context.clock,e,
this.settings)}sendEarly(e){if(this.earlyRequest||this.hasEarlyReply||this.context.isClosed)return;let n=r=>{this.wait.cancellation.
throwIfCancelled();let o=fo(r,e,s=>this.#n.onSent(s));return P(this.context.clock,e,o,this.wait.cancellation)};this.earlyRequest=
this.wait.run(()=>this.#s(n))}async#s(e){let{clock:n}=this.context,r=n.monotonic();try{this.#o=await this.#e.poll?.(this.#a(
e)),this.schedule.recordRoundTrip(n.monotonic()-r),this.#o?.outcome==="granted"&&this.#n.onEarlyGrant()}catch(o){if(this.
wait.cancellation.cancelled)return this.#n.onInterrupted();let s=T(o);this.#n.onFailure(s),s.retryable&&!s.endsWait&&this.
report.record(s)}finally{this.earlyRequest=void 0,this.wait.finish()}}attempt(){this.schedule.startAttempt(this.context.
clock.monotonic()),this.#r&&(this.#n=this.#n.next({isSpent:Eo(this.#r)})),this.#r=void 0,this.wait.forgetWake();let e=this.#i();
return e?Promise.resolve(this.#u(e)):this.#e.attempt(this.#a(n=>this.#l(n))).then(n=>(this.schedule.onReply(this.context.
clock.monotonic()),this.#u(n)),n=>this.#r=this.#f(n))}#i(){let e=this.hasEarlyReply?this.#o:void 0;if(this.#o=void 0,!!e&&
!(e.outcome==="busy"&&this.#e.wantsToQueue))return this.schedule.countRequest(),e}#a(e){let{waits:n,knowsHolderExpiry:r}=this.
schedule;return{claim:this.claim,triesSetFirst:this.#c,wantsTimeLeft:n&&!r,send:e}}get#c(){let{fence:e,maxAttempts:n}=this.
settings;return this.schedule.attempts===1&&!e&&n>1}#l(e){let{clock:n,store:r}=this.context,o=n.monotonic(),s=this.#c&&this.
schedule.requestsSent===0?2:1;return this.pace.send(e,{clock:n,cancellation:this.wait.cancellation,startedAt:o,endsAt:Math.
min(this.schedule.attemptEndsAt,o+qc(this.settings)),repeatsInPlace:!r.servers,lastRepeatAt:this.schedule.lastRepeatAt,onSent:i=>{
this.schedule.countRequest(),this.#n.onSent(i)},onOverdue:()=>this.#m(s)})}#m(e){return this.schedule.maySend(e)?(this.#n.
onOverdue(),this.report.record(he(this.settings.commandTimeout)),this.report.onRetry(),"keep waiting"):"give up"}#u(e){return e.
outcome==="busy"&&(this.schedule.onHeld(this.context.clock.monotonic(),e.left),this.#t?.(),this.report.onHeld(e)),this.#r=
e.outcome==="granted"?this.#d(e):e,this.#r}#d(e){return e.left=Math.min(e.left,this.settings.ttl),Pi(this.context.clock,
e,this.settings)?(this.report.onAcquired(),e):(this.report.recordLateGrant(),this.#n.cleanUp(this.#e.leave?.()),{outcome:"\
late"})}#f(e){let{cancelled:n}=this.wait.cancellation;if(n)throw this.#n.onInterrupted(),n.reason;let r=T(e);if(this.#n.
onFailure(r),r.controlFlow)throw r.controlFlow;r.situation==="blocked"&&this.#t?.();let o=this.context.clock.monotonic();
if(this.schedule.onFailure(o,r),this.schedule.isCutShort(o)?this.report.recordAtEndOfWait(r):this.report.record(r),!r.retryable||
r.endsWait)throw this.report.reportOutage();return{outcome:"failed",failure:r}}chooseDelay(){let e=this.#r;return(e?.outcome===
"busy"?e.pause:void 0)??Math.min(this.#p(),this.#e.longestPause??1/0)}#p(){try{return lo(this.schedule.attempts,this.settings,
this.context.clock)}catch(e){return this.wait.cancellation.cancel(e),0}}hasReleased(){return this.#e.hasReleased?.()??!1}leave(){
this.earlyRequest&&(this.wait.end(),this.#n.onInterrupted()),this.wait.finish(),this.schedule.stopOutageCount();let e=this.#e.
leave?.();if(this.#r?.outcome!=="granted"&&!(this.#r&&Eo(this.#r)))return e!==void 0&&this.#h()?this.#n.cleanUp(e):this.#y()?
this.#n.cleanUp(void 0):void 0}#h(){if(this.schedule.requestsSent===0)return!1;if(this.report.hasWaited||this.#n.mayBeGranted)
return!0;let{failure:e}=this.report;return!e?.retryAfter&&!e?.endsWait}#y(){return this.#n.mayBeGranted?!0:this.#r?.outcome===
"served"||this.schedule.requestsSent===0?!1:this.wait.cancellation.cancelled?!0:this.schedule.waits&&this.report.hasWaited&&
this.settings.fence}};var Gh=4,Kh={min:250,max:3e4,factor:2,jitter:.5},qi=t=>t.outcome==="granted"||t.outcome==="served",bo=t=>t.outcome==="fa\
iled"?t.failure:void 0;function At(t){let{wait:e,schedule:n,settings:r}=t;return n.waits?e.run(()=>Qh(t)):tt(r)?e.run(()=>Xh(
t)):e.run(()=>Yh(t))}async function Qh(t){let{context:e,schedule:n,report:r}=t;try{for(;;){let o=await t.attempt();if(qi(
o))return o;if(!n.maySend(1))break;let s=e.clock.monotonic();if(!n.hasTimeToRetry(s,bo(o))){if(n.isLimitedByMaxOutage)throw r.
giveUp();break}await Vh(t,o,s)}}finally{t.leave()}return r.endWithoutGrant()}async function Vh(t,e,n){let{context:r,schedule:o,
report:s,wait:i}=t,a=o.untilLastAttempt(n);if(s.onRetry(),Eo(e))return;let c=bo(e)?.retryAfter;if(c){await i.sleep(Math.
min(c*(1+r.clock.random()),a));return}let l=t.hasReleased()?2*r.clock.random()*o.attemptDuration(n):0,u=ki(t.chooseDelay()),
d=Math.min(u+l,o.untilHolderExpires(n),a);d>0&&!i.wasWoken&&await i.sleepUntilWoken(d)}async function Yh(t){let{schedule:e,
report:n,wait:r}=t,o;try{for(let s=1;;s++){if(o=await t.attempt(),qi(o))return o;if(!e.maySend(1))break;let i=el(t,o,s);
if(i===void 0)break;await r.sleep(i)}}finally{t.leave()}return o.outcome==="split"&&(n.onHeld(o),n.recordSplitVote(),n.reportOutage()),
n.endWithoutGrant()}async function Xh(t){let{schedule:e,report:n}=t,r=0,o=!1;try{for(;;){let s=await t.attempt();if(qi(s))
return s;if(s.outcome==="split"&&(n.recordSplitVote(),r++),s.outcome==="late"&&(o=!0),s.outcome==="busy"||bo(s)?.situation===
"blocked"||!e.maySend(1))break;await zh(t,s,r)}}finally{n.failure&&e.carryOverOutageCount(),t.leave()}if(o)throw n.reportOutage();
return n.endWithoutGrant()}async function zh(t,e,n){let{context:r,schedule:o,report:s,wait:i}=t,a=el(t,e,n);if(a===void 0){
let c=r.clock.monotonic(),l=bo(e);if(!o.hasTimeToRetry(c,l))throw s.giveUp();let u=o.untilLastAttempt(c);s.onRetry();let d=l?.
retryAfter??0;a=Math.min(d+Gt(o.attempts,r.clock.random(),Kh),u)}if(await i.sleep(a),r.clock.monotonic()>=o.endsAt)throw s.
giveUp()}function el({context:t,schedule:e},n,r){if(n.outcome==="split"&&!(r>=Gh))return t.clock.monotonic()+2*n.pause<e.
endsAt?n.pause:void 0}function dn(t){return async(...e)=>{try{await t(...e)}catch{}}}var Jh=1e4,Zh=/^[A-Za-z][a-z]{0,19}(?![A-Za-z\d])/,ey=6,tl=new Map;function nl({name:t,error:e,reason:n,during:r},o){if(!e||
n==="closed")return;let s=n??r,i=o.now();if(Math.abs(i-(tl.get(s)??-1/0))<Jh)return;tl.set(s,i);let a=ty(e.message,t).replace(
/\s+/g," ");dn(()=>console.error(`holdfast: ${a}`))()}function ty(t,e){let[n=""]=Zh.exec(e)??[];if(n===e)return t;let r=`${n}\
\u2026`,o=[JSON.stringify(e).slice(1,-1),e].flatMap(u=>[u,Fe(u)]),s=t;for(let u of o)s=s.replaceAll(u,r);let i=n?n.length+
1:ey,a=o.map(u=>u.slice(i)),[c,...l]=s.split(e.slice(0,i));return[c,...l.map(u=>ny(u,a))].join(r)}function ny(t,e){let n=Math.
max(...e.map(r=>ry(t,r)));return t.slice(n).replace(/^[^'"]*/,"")}function ry(t,e){let n=0;for(;n<t.length&&t[n]===e[n];)
n++;return n}function ko(t){let e=Symbol.asyncDispose??Symbol.for("Symbol.asyncDispose");return{[Symbol.asyncDispose]:t,[e]:t}}var oy=["gone","forced","unrecorded","refused"],Ro=class t{#e=0;#t=!1;#n;get freedNothing(){return this.#e===0}get isCounted(){
return this.#n?[...this.#n.values()].every(e=>e.isCounted):this.#t}on(e){this.#n??=new Map;let n=this.#n.get(e)??new t;return this.#n.
set(e,n),n}trackScript(e,n){let r=o=>Array.isArray(o)&&oy.includes(o[0]);return this.#r(e,n,{freedNothing:r,mayBeUnsent:!0})}trackDeleteIf(e,n){
return this.#r(e,n,{freedNothing:r=>r===0,mayBeUnsent:!1})}#r(e,n,{freedNothing:r,mayBeUnsent:o}){let s=0,i=l=>{s===1&&r(
l)&&this.#e--},a=l=>{(s===1?se(e,l).refused:s===0&&o)&&this.#e--};this.#e++;let c=n(()=>{s++,this.#t=!0});return c.then(
i,a),c}};function cr(t,e){return t==="gone"&&e?.freedNothing?"missing":t}var mn=t=>t>1e15;function B(t){return{mono:t.monotonic(),wall:t.now()}}var sy=/^(0|[1-9]\d{0,15})$/;function So(t){let e=typeof t=="strin\
g"&&sy.test(t)?Number(t):t;if(!(typeof e!="number"||!Number.isSafeInteger(e)))return e>=0?e:void 0}var ol=t=>typeof t=="\
string"&&t[0]==="=";function iy(t){let e=So(t)??0;return e===1?["freed",-1,"","="]:mn(e)?["granted",Number.MAX_SAFE_INTEGER,
e,"="]:t}function sl(t,{outcomes:e,texts:n,counted:r,timed:o},{mono:s,wall:i}){let a=Array.isArray(t)?t:iy(t);if(!Array.
isArray(a)||!e.includes(a[0]))throw ee(t);let c=a[0],l=n?.[c]??"owner",u=r?.includes(c),d=ay(a,u?5:4);if(!d)throw ee(l===
"result"?[c]:t);let m={outcome:c,left:d.left,fence:d.fence,owner:void 0,mono:s,wall:i};return m[l]=d.text,u&&(m.waiters=
d.waiters),c===o?{...m,fence:void 0,serverTime:d.fence}:m}function ay(t,e){let[,n,r,o,s=0]=t;if(t.length!==e||!ol(o))return;
let i=n===-1||n==="-1"?-1:So(n);if(i===void 0)return;let a=So(r);if(r!==""&&!a)return;let c=So(s);if(c!==void 0)return{left:i,
fence:a,text:o.slice(1),waiters:c}}function Fi(t){if(!Array.isArray(t)||!t.every(ol))throw ee(t);return t.map(e=>e.slice(
1))}function ee(t){return new Error(`unexpected response: ${Fe(`${JSON.stringify(t)}`).slice(0,80)}`)}var fn=class{#e;#t;#n=0;constructor(e){this.#e=e}take(e,n,r=1/0){let o=this.#t,s=Math.min(this.#n*this.#e,r),i=o?P(e,s,o).
then(n,n):n();return this.#n++,this.#t=i,i.then(this.#r,this.#r),i}#r=()=>{--this.#n===0&&(this.#t=void 0)}};var To=class{longestTtl=0;#e=0;#t=!1;begin(e){this.longestTtl=Math.max(this.longestTtl,e),this.#t=this.#e>0,this.#e++}end(){
this.#e--}confirm(e){this.#t||e===this.longestTtl&&(this.longestTtl=0)}};var Oo=class{#e;#t;#n;#r;#o;#s=new To;#i=new J;constructor(e,n,r,o){this.#e=e,this.#t=n,this.#n=r,this.#r=o,this.#o=new fn(
n.claim.settings.commandTimeout)}renew(e){let n=this.#t,r={clock:this.#e.background,commandTimeout:Math.min(n.claim.settings.
commandTimeout,n.ttl/3),until:Vc,usefulUntil:n.deadline.mono,cancellation:this.#i,pace:this.#r},o=()=>this.#a("renew loc\
k",n.ttl,r,e);return this.#n.take(r.clock,o,n.ttl/3)}cancelRenewal(){this.#i.cancel(ho())}refresh(e,n){let{clock:r}=this.#e,
{commandTimeout:o}=this.#t.claim.settings,s=()=>this.#n.take(r,()=>this.#a(e,n,{clock:r,commandTimeout:o}));return n!==void 0?
s():this.#o.take(r,s)}async#a(e,n,r,o){if(!this.#t.usable())return!1;let{store:s}=this.#e,{claim:i,fence:a}=this.#t,c={claim:i,
ttl:n,fence:a,isActive:()=>this.#t.usable(),onLate:o},l=n!==void 0,u;l&&this.#s.begin(n);try{u=await ke({store:s,name:i.
keys.name,...r},e,d=>s.extend(c,d))}finally{l&&this.#s.end()}return l?this.#c(u,n):this.#l(u),this.#t.left()>0}#c(e,n){this.#s.
confirm(n),this.#t.onExtendReply(e)}#l(e){this.#t.isHeld&&e.outcome==="held"&&e.left<=this.#s.longestTtl||this.#t.onExtendReply(
e)}};var cy={expired:'it expired. Increase "ttl", enable "renew", or avoid blocking the event loop',unreachable:"it expired b\
ecause it could not be renewed",deleted:"its key disappeared. Check for eviction, a failover, a DEL or a dropped lock ta\
ble",taken:"it was taken by another caller or force-released","max-hold":'it was held for longer than "maxHold". Increas\
e "maxHold" or call extend()',closed:"close() was called"},il='it was held for longer than the default "maxHold". The jo\
b blocks other callers until its callback returns, so make it stop when its signal aborts, or set "maxHold"';function $i(t,e,{
result:n,why:r,cause:o}={}){let s=`Lost lock ${JSON.stringify(t)}: ${r??cy[e]}.`;return new Et(s,{lockName:t,reason:e,result:n,
...!!o&&{cause:o}})}function Ao({lockName:t,reason:e,cause:n},r){return $i(t,e,{result:r,cause:n})}function xo(t,e){if(!e.
aborted)return t;let n=e.reason,{name:r,message:o}=Object(t);return(r===n.name?o===n.message:r==="Error"&&o===`${n}`)?n:
t}var Co=class{isFreed=!1;#e;#t;#n;#r;#o=new J;#s;#i;#a;#c;#l;#m=!1;constructor(e,n,r,o,s){this.#e=e,this.#t=n,this.#n=r,this.#r=
o,this.#s=e.clock.monotonic();let{mono:i}=n.deadline;this.#i=s??(Number.isFinite(i)?i:void 0)}run(e=this.#e.clock){return this.#a??=
this.#f(e),this.#a}runQuietly(){let{clock:e,background:n}=this.#e,{commandTimeout:r}=this.#t.claim.settings,o=()=>this.#t.
loss??this.#c;return P(e,r,this.run(n)).then(o,()=>(this.#d&&this.#u(),o()))}#u(){this.#h(),ye(this.#t.claim.settings.waitUntil,
Promise.allSettled([this.run()]))}get#d(){return!!this.list}async#f(e){let n=this.#t;if(n.isHandedOver||n.loss?.reason===
"deleted"||n.loss?.reason==="taken")return!1;let{cleanUps:r}=this.#e,o=n.toReleaseRequest(),s;r.add(this,this.#s);try{s=
await this.#n.take(e,()=>this.#p(o,e))}catch(i){throw this.#y(i),i}finally{r.delete(this)}return this.#g(s,o),this.isFreed}#p(e,n){
let{store:r}=this.#e,o=this.#t;o.cancelRenewal(),this.#r.startRelease();let s={store:r,clock:n,name:o.claim.keys.name,commandTimeout:o.
claim.settings.commandTimeout,began:this.#s,until:this.#i,cancellation:this.#o,policy:"release",pace:this.#r,onRetry:i=>{
this.#l=i}};return ke(s,"release lock",i=>r.release(e,i))}#h(){let{keys:e,settings:n}=this.#t.claim,r=this.#l??he(n.commandTimeout);
this.#y($(this.#e.store,e.name,"release lock",r))}#y(e){this.#m||(this.#m=!0,this.#t.emit({type:"failed",during:"release",
error:e}))}#g(e,{copies:n}){let r=this.#t,o=!r.loss&&r.deadline.left()>0,s=!r.loss&&!Number.isFinite(r.deadline.mono),i=ly(
e,{isBeforeDeadline:o,mayBeInTime:s&&!!n?.isCounted});i?r.loss||(this.#c=r.createLostError(i),r.emit({type:"lost",reason:i,
error:this.#c})):(this.isFreed=!0,r.emit({type:"released"}))}get until(){return Math.max(this.#s,this.#i??this.#s)+this.#t.
claim.settings.commandTimeout}settled(){return this.#t.cancelRenewal(),this.run()}async end(e=-1/0){this.#t.cancelRenewal();
let{clock:n}=this.#e,r=Math.min(this.#s,e)+this.#t.claim.settings.commandTimeout-n.monotonic();r>0&&await P(n,r,this.run()).
catch(()=>{}),this.#d&&this.#h(),this.#o.cancel(po())}};function ly(t,{isBeforeDeadline:e,mayBeInTime:n}){if(t==="forced")
return"taken";if(t==="unrecorded")return"deleted";if(t==="missing")return e?"deleted":"expired";if(!(e||n))return t==="g\
one"?"expired":void 0}var vo=class{reason="expired";failure;isOn;#e;#t;#n;#r;#o=1/0;#s=0;#i;constructor(e,n,r){let{renew:o,maxHold:s,outlastsMaxHold:i}=e.
settings;this.#e=e,this.#t=n,this.isOn=o,this.#r=o?r+s:1/0,this.#n=i?1/0:this.#r}start(e,n,r){this.isOn&&(this.#o=e+Math.
min(this.#e.ttl,n+r)/3),this.#c(e,n)}extend(e){this.#r=Math.max(this.#r,e),this.#a()}cancel(){this.#i?.cancel()}#a=()=>this.#c(
this.#t.monotonic(),this.#e.left());#c(e,n){let r=this.#e,o=n-an(r.ttl);if(this.cancel(),e>=this.#r?r.lose("max-hold"):o<=
0&&r.lose(this.reason),r.hasEnded)return;e>=this.#o-mo(r.ttl/3)&&this.#l(e,n);let s=Math.min(o,this.#r-e,this.#o-e);this.#i=
this.#t.timer(Math.max(1,s),this.#a)}async#l(e,n){if(this.#o=1/0,!this.isOn)return;if(e>=this.#n){this.reason="max-hold";
return}let r=this.#e,o=++this.#s;try{await r.renew(s=>this.#d(s,o)),this.#u(o),this.#o=this.#t.monotonic()+r.ttl/3}catch(s){
this.reason="unreachable",this.failure=s,r.hasEnded||r.emit({type:"failed",during:"renew",attempts:o,error:this.failure}),
this.#o=e+this.#m(n)}this.#a()}#m(e){let{ttl:n}=this.#e,r=n/6;return this.#s>1||r<e-an(n)?r:e/2}#u(e){this.reason==="unr\
eachable"&&(this.reason="expired"),this.failure=void 0,this.#e.left()>0&&this.#e.emit({type:"renewed",attempts:e})}#d(e,n){
this.#e.left()!==0&&(this.#e.onExtendReply(e),this.#u(n))}};var le=class t{claim;settings;fence;wasQueued;ttl;result;onEnd;loss;deadline;#e="unconfirmed";#t;#n;#r;#o;#s;#i;#a;#c;#l;#m;#u;#d;#f;#p;constructor(e,n,{
claim:r,fence:o,wasQueued:s,address:i,pace:a,keptSince:c}){this.#t=e,this.claim=r,this.settings=n,this.#n=i,this.fence=o,
this.wasQueued=s,this.ttl=n.ttl,this.deadline=new St(e.clock),this.#s=a??new rt(e.store,n.commandTimeout),this.#i=new fn(
n.commandTimeout),this.#r=c??e.clock.monotonic(),this.#m=c!==void 0,this.#o=new vo(this,e.background,this.#r)}static granted(e,{
claim:n,settings:r,pace:o},s){let{fence:i,wasQueued:a=!1,address:c}=s,l=new t(e,r,{claim:n,fence:i,wasQueued:a,address:c,
pace:o});return l.prolong(s),l}get keys(){return this.claim.keys}get token(){return this.claim.token}get isOfQuorum(){return!!this.#t.
store.servers}get isHeld(){return this.#e==="held"}get hasEnded(){return this.#e!=="held"&&this.#e!=="unconfirmed"}get isHandedOver(){
return this.#e==="handed over"}get isFreed(){return(this.#l??this.#c)?.isFreed??!1}get isKept(){return this.#l!==void 0}get until(){
return this.deadline.mono}left(){let e=this.deadline.left();return e<=0&&this.#e==="held"&&this.lose(this.#o.reason),this.
hasEnded?0:Math.max(0,e)}#h(){this.left()}expiresAt(){return Math.floor(this.#t.clock.now()+this.deadline.left())}usable(){
return this.left()>0||this.#e==="unconfirmed"&&!this.#t.isClosed}prolong(e,n=Be(e.left)-(this.settings.margin??0)){let{clock:r,
holds:o}=this.#t,s=this.deadline.extend(e,n);if(this.#e!=="unconfirmed")return;if(this.#e="held",s<=0){this.lose(this.#o.
reason);return}let i=r.monotonic();o.add(this,i),this.#o.start(i,s,e.left-n)}#y(){return this.#a??=new Oo(this.#t,this,this.#i,
this.#s),this.#a}renew(e){return this.#y().renew(e)}cancelRenewal(){this.#a?.cancelRenewal()}stopRenewing(){this.#o.isOn=
!1}refresh(e,n){return this.#y().refresh(e,n)}onExtendReply(e){if(!this.usable())return;let{outcome:n}=e;n==="held"?this.
prolong(e):n==="forced"?this.lose("taken"):this.#e==="unconfirmed"?this.lose("expired"):this.lose(n==="busy"?"taken":"de\
leted")}async extend(e){if(this.#t.store.check?.({ttl:e}),!await this.refresh("extend lock",e))throw this.lossError();if(this.
ttl=Math.max(this.ttl,e),this.#o.extend(this.deadline.mono),!this.left())throw this.lossError();return this.expiresAt()}lose(e){
this.hasEnded||(e==="max-hold"&&this.settings.outlastsMaxHold&&(this.#l=this.#g()),this.#w("lost",this.createLostError(e,
this.#l&&il)))}#g(){let{claim:e,fence:n,wasQueued:r}=this,o={...this.settings,ttl:this.ttl,maxHold:1/0},s={claim:e,fence:n,
wasQueued:r,address:this.#n,keptSince:this.#r},i=new t(this.#t,o,s),a=this.deadline.left();return i.prolong({...B(this.#t.
clock),left:a},a),i}handOver(){this.#w("handed over")}#w(e,n){this.hasEnded||(this.#e=e,this.loss=n,this.#o.cancel(),e!==
"released"&&this.cancelRenewal(),this.#t.holds.delete(this),this.onEnd?.(),this.#f?.(),n&&this.#b(n))}#b(e){e.reason==="\
expired"&&!this.settings.renew&&!this.#t.hasOnEvent&&(this.#u=e);try{this.#d?.abort(e)}catch{}this.#u||this.emit({type:"\
lost",reason:e.reason,error:e})}settled(){return this.hasEnded?this.#l?.settled()??Promise.resolve():new Promise(e=>{this.#f=
e}).then(()=>this.#l?.settled())}end(){if(this.hasEnded||(this.lose("closed"),this.#c))return;let{clock:e,waitsForCallbacks:n}=this.#t,
{heldBy:r,commandTimeout:o}=this.settings;if(r!=="callback")return this.#E(e.monotonic()+o).runQuietly();if(!n)return;let s=new Promise(
i=>{this.#p=i});return P(e,o,s).catch(()=>{})}keepFor(){let{minHold:e}=this.settings;return e===0?0:Math.max(0,Math.ceil(
e-(this.#t.clock.monotonic()-this.#r)))}toReleaseRequest(){let{claim:e,wasQueued:n,result:r}=this,o=()=>this.keepFor(),s=new Ro;
return{claim:e,purpose:"release",wasQueued:n,address:this.#n,copies:s,keepFor:o,result:r}}release(){return this.#l?.release()??
this.#E().run()}releaseQuietly(){return this.#l?this.#l.releaseQuietly().then(()=>this.loss):this.#E().runQuietly()}#E(e){
if(this.#h(),this.#w("released"),this.#c)return this.#c;this.#c=new Co(this.#t,this,this.#i,this.#s,e),this.#p?.();let n=this.#u;
return n&&this.emit({type:"lost",reason:n.reason,error:n}),this.#c}signal(){return this.#h(),this.#d??=new AbortController,
this.loss&&this.#d.abort(this.loss),this.#d.signal}lossError(){return this.hasEnded?this.loss??this.createLostError("del\
eted",`it was already ${this.#e}`):this.createLostError("closed")}createLostError(e,n){let r=e==="closed"||e==="max-hold";
return $i(this.keys.name,e,{why:n,cause:!r&&this.#o.failure})}emit(e){if(this.#m&&e.type==="lost")return;let{emit:n,clock:r}=this.#t,
{name:o}=this.keys;n({name:o,ms:r.monotonic()-this.#r,attempts:1,owner:H(this.token),...e})}};var ie=Symbol.for(`holdfast.lease.${v}`),al=t=>Object(t)[ie]?.();var cl=({token:t})=>ce(t)>1?"shared":"exclusive",Ui={remaining:t=>Math.ceil(t.left()),extend:async(t,e)=>t.extend(e===void 0?
t.ttl:on(e)),verify:t=>t.refresh("verify lock"),release:t=>t.release(),...ko(async t=>{await t.releaseQuietly()}),handOver(t){
if(!(t instanceof le))throw new E("A multi-key lease cannot be handed over.");if(!t.usable())throw t.lossError();t.handOver();
let{keys:e,token:n,fence:r,ttl:o,wasQueued:s,settings:i}=t;return{name:e.name,token:n,fence:r,ttl:o,minHold:t.keepFor(),
fair:s||!!i.fair}},toJSON:t=>({name:t.keys.name,owner:H(t.token),mode:cl(t),expiresAt:t.expiresAt()})},uy=Reflect.ownKeys(
Ui).map(t=>({name:t,method:Ui[t]})),dy=Symbol.for("nodejs.util.inspect.custom"),Hi=class{constructor(e){Object.defineProperty(
this,ie,{value:()=>e});for(let{name:n,method:r}of uy)Object.defineProperty(this,n,{value:(...s)=>r(e,...s),writable:!0,configurable:!0})}[dy](){
return this[ie]?Ui.toJSON(this[ie]()):{}}get name(){return this[ie]().keys.name}get names(){let{names:e,keys:n}=this[ie]();
return e??[n.name]}get token(){return this[ie]().token}get owner(){return H(this[ie]().token)}get mode(){return cl(this[ie]())}get fence(){
let{fence:e,keys:n}=this[ie]();if(e)return e;throw new E('This lease has no fencing token because it was acquired with f\
ence: false, or restored without its "fence".',{lockName:n.name})}get expiresAt(){return this[ie]().expiresAt()}get held(){
return this[ie]().left()>0}get signal(){return this[ie]().signal()}};function xt(t){return new Hi(t)}function ul(t,e){if(typeof e=="function")return e;let n=typeof t=="object"?t:Wt,r=ve(e,"retry",Object.keys(Wt)),{factor:o=n.
factor,jitter:s=n.jitter}=r,i=ll("retry.min",r.min),a=ll("retry.max",r.max),c=i??Math.min(n.min,a??1/0),l=a??Math.max(n.
max,c);return l<c&&S("retry.max",r.max,`no shorter than "retry.min", so at least ${c} ms`),i===void 0&&l<Math.min(n.min,
Wt.min)&&!Gr(r.max)&&S("retry.max",r.max,`a delay such as "${l}ms" (to limit the attempts, use "maxAttempts")`),{min:c,max:l,
factor:et("retry.factor",o,o,1,864e5,"a number"),jitter:et("retry.jitter",s,s,0,1,"a number")}}function ll(t,e){if(e!==void 0)
return typeof e=="number"?et(t,e,e,0,864e5,"a number"):L(t,e,0,864e5)}function my(t,e){if(typeof(Object(t).waitUntil??t)!="function"&&S(e,t,"a function, or an object with a waitUntil method"),
typeof t=="function"&&fy(t))throw new E("waitUntil cannot be called without its object. Pass the object instead: waitUnt\
il: ctx.");return t}function fy(t){if(t.name!=="waitUntil"||!/^waitUntil\(|\[native code]/.test(String(t)))return!1;try{
return t(Promise.resolve()),!1}catch(e){return e instanceof TypeError}}var dl=(t,e)=>(n,r)=>L(r,n,t,e),hn=(t,e)=>(n,r)=>t(
n)?n:S(r,n,e),pn=hn(t=>typeof t=="boolean","a boolean"),ml={ttl:on,wait:dl(0,1/0),maxOutage(t,e){return rn(e,t),L(e,t,1,
1/0)},maxAttempts:(t,e)=>et(e,t,ao(t),1,1/0,"an integer"),retry:t=>t,commandTimeout:dl(1,864e5),renew:pn,maxHold:t=>t,minHold(t,e){
return rn(e,t),L(e,t,0,864e5)},fair:pn,fence:pn,owner:hn(t=>$e(t,256),"a well-formed string of at most 256 bytes"),signal:hn(
t=>t===null||typeof t.aborted=="boolean"&&typeof t.addEventListener=="function","an AbortSignal"),waitUntil:my,mode:hn(t=>t===
"exclusive"||t==="shared",'"exclusive" or "shared"'),limit:(t,e)=>et(e,t,ao(t),1,1/0,"an integer"),steal:pn},fl={ifAvailable:pn,
skipIfHeld:pn,prefix:hn(t=>$e(t,1024),"a well-formed string of at most 1024 bytes"),clock:t=>t,onEvent:hn(t=>typeof t=="\
function","a function")},pl=Object.keys(ml);function yn(t,e,n=[]){if(e===void 0)return t;let r=ve(e,"options",[...pl,...n]);
for(let o in r){let s=ml[o]??fl[o];s&&(r[o]=s(r[o],o))}return"retry"in r&&(r.retry=ul(t.retry,r.retry)),{...t,...r}}function lr(t){
vi(t,[...pl,...Object.keys(fl)])}function yl(t,e,n){yn(n,e);let r=hl(t.ttl)??e?.ttl;return{...e,ttl:r,maxHold:py(e?.maxHold??n.maxHold,r),minHold:hl(t.minHold)??
e?.minHold,fair:t.fair||e?.fair}}function hl(t){return typeof t=="number"?`${t}ms`:t}function py(t,e){return t==null||e===
void 0?t:Math.max(L("maxHold",t,0,1/0),on(e))}function gl({token:t,fence:e,fair:n},r){if(typeof t!="string"&&S("token",t,
"the token of a lease"),!Ti(t))throw new E("The token was not created by holdfast. Pass the object that handOver() retur\
ned.");return e==null||Number.isSafeInteger(e)&&e>0||S("fence",e,"a positive integer"),{claim:{...r,token:t},fence:e??void 0,
wasQueued:!!n}}function wl(t){let e=typeof t=="string"?Ye(t)>0:typeof t=="number";return L("grace",e?t:Object(t).grace??0,0,1/0)}async function ji(t,e,n){
let r=e.monotonic()+n;for(let o=n;t.size&&o>0;o=r-e.monotonic()){let s=Promise.allSettled([...t].map(i=>i.settled()));await P(
e,o,s).catch(()=>{})}}function Bi(t,e){return Promise.all([...t].map(n=>n.end(e)))}async function El(t,e,n){let{store:r,
clock:o,waits:s,holds:i,cleanUps:a,closeListeners:c}=t,l=o.monotonic()+e,u=[...i].filter(({settings:m})=>m.heldBy!=="wai\
t");t.isClosed=e===0||u.length===0;for(let m of[...c])m();t.isClosed||(await P(o,e,Promise.all(u.map(m=>m.settled()))).catch(
()=>{}),t.isClosed=!0),await Bi(s),await ji(s,o,n),r.close?.(),await ji(i,o,l-o.monotonic()),await Bi(i);let d=o.monotonic();
await ji(a,o,n),await Bi(a,d)}var hy=250,_o="force-release lock";function yy(t,e,n){if(typeof n!="object"||n===null)return!1;if(typeof e!="object")return Symbol.
iterator in n;let r=n;return typeof r.get=="function"&&r.get(e)===t}function Rl(t,e,n){if(e===void 0||yy(t,e,n))return;let{
owner:r,fence:o}=ve(e,"holder",["owner","fence"]);return(o===void 0?typeof r=="string"&&r!=="":Number.isSafeInteger(o))||
S("holder",e,'an object with a non-empty "owner" or an integer "fence"'),{owner:r,fence:o}}async function Sl(t,e,n,r){if(!r)
return kl(t,e,n);let{store:o}=t,{owner:s,fence:i}=r,a=i!==void 0,c=l=>o.query({keys:n,settings:e},l,a);if(s!==void 0){let l=await st(
t,e,n.name,_o,c),u=l.holders?.filter(([d])=>H(d)===s);if(u?.length&&bl(l,i)){for(let[d]of u)await st(t,e,n.name,_o,m=>o.
release({claim:{keys:n,settings:e,token:d},purpose:"force"},m));return!0}}return kl(t,e,n,async l=>{let u=await c(l);return gy(
u,s)&&bl(u,i)})}function gy(t,e){return e===void 0?t.outcome==="held"||!!t.holders?.length:t.outcome==="held"&&t.owner===
e}function bl(t,e){if(e===void 0)return!0;if(t.disputedFences?.includes(e))throw new A({kind:"quorum",text:"the servers \
disagree about the fencing token",hint:'Check that all of them are running, or identify the holder by its "owner" alone',
refused:!1,retryable:!0});return t.fence===e}function wy(t){if(T(t).situation==="blocked")return"blocked";throw t}async function kl(t,e,n,r){
let{store:o,tokens:s}=t,i={...e,fence:!0},a={keys:n,settings:i,token:s.mint(i.owner,o.tag)},c={claim:a,purpose:"force"};
try{let l=await Ey(t,a,r);return l&&await st(t,i,n.name,_o,u=>o.release(c,u)),l}catch(l){throw t.isClosed||Re(t,c),l}}async function Ey(t,e,n){
let{store:r,clock:o}=t,{settings:s}=e,{name:i}=e.keys,a=o.monotonic();for(let c=1;;c++){let l=await st(t,s,i,_o,d=>r.force(
e,d,n).catch(wy));if(l==="blocked"){if(await Tt(o,hy,new J),t.isClosed)throw Se();a=o.monotonic();continue}if(l!=="busy")
return l==="granted";let u=Math.round(o.monotonic()-a);if(t.isClosed||u>=s.commandTimeout){let d=`Timed out after ${u} m\
s force-releasing lock ${JSON.stringify(i)} because its holder kept changing. Stop its callers first.`;throw new wt(d,{lockName:i,
waited:u,attempts:c})}}}var by=16;async function Wi(t,e,n){let{name:r}=n,o=await st(t,e,r,"query lock",y=>t.store.query({keys:n,settings:e},y)),
{outcome:s,left:i,owner:a,fence:c,waiters:l,holders:u=[]}=o,d=i<0?1/0:i,m=s==="free"?0:d,f=u.map(([y,g])=>({owner:H(y),fence:c,
remaining:g,mode:"shared"}));s==="held"&&f.push({owner:a||void 0,fence:c,remaining:m});let h=f.length>0,p={name:r,held:h,
kept:!h&&s!=="free",holders:f,remaining:m};return(l||e.fair&&l!==void 0)&&(p.waiting=l),p}async function*Tl(t,e,n){let r=new Set,
o=a=>st(t,e,n,"list locks with prefix",c=>c(a)),s=[];async function i(){let a=s.splice(0).map(c=>Wi(t,e,c));return await Promise.
allSettled(a),(await Promise.all(a)).filter(({remaining:c})=>c)}for await(let a of t.store.scan(n,o)){let c=so(n,a.slice(
n.length));!c||r.has(a)||(r.add(a),s.push(c),s.length===by&&(yield*await i()))}yield*await i()}var gn=class{size=0;#e;#t;add(e,n){for(let r=Math.min(2,this.size);r>0;r--){let o=this.#e;this.delete(o),o.until>=n-6e4&&
this.#n(o)}this.#n(e)}#n(e){e.list=this,e.before=this.#t,this.#t?this.#t.after=e:this.#e=e,this.#t=e,this.size++}delete(e){
let{list:n,before:r,after:o}=e;n===this&&(r?r.after=o:this.#e=o,o?o.before=r:this.#t=r,e.list=e.before=e.after=void 0,this.
size--)}*[Symbol.iterator](){for(let e=this.#e;e;e=e.after)yield e}};function Ol({length:t},e){return t<3?e:Object.defineProperty(e,"length",{value:t})}var ky=64,Ry=4,Al=1e3,Sy=.05;function Ty(t){return t.steal||!je(t)?!1:t.wait>=Al&&t.maxAttempts>1}var Lo=class{current;#e;#t;#n;#r;#o;constructor(e,n,r){
this.#e=n,this.#t=r,this.#n=e?.pipelines===!0||e?.connection==="single",this.#r=e?.connection==="pool",this.#o=Ty(n)?ky:
1,this.current=this.#n?this.#o:1}onAcquired({attempts:e,began:n},r){this.#i(r-n,r)?this.current=1:e>1?this.#s():this.current=
Math.min(this.current+1,this.#o)}onFailure({situation:e}){(this.#r||e==="unanswered"&&!this.#n)&&(this.#o=1),this.#s()}chooseTimeout(e){
let{commandTimeout:n,ttl:r,maxOutage:o=1/0}=this.#e,s=this.#t-e,i=this.#n?Math.max(s,Al)/2:s/5;return Math.min(n,r/3,o/2,
i)}#s(){this.current=Math.min(Math.ceil(this.current/Ry),this.#o)}#i(e,n){if(this.#n)return!1;let{commandTimeout:r,ttl:o}=this.#e;
return e>r/4?!0:e>=Sy*Math.min(this.#t-n,o)}};var Oy=100,Po=class{names;keys;settings;#e;#t;#n;#r;#o;#s;#i;constructor(e,n,r){this.names=n.map(({name:o})=>o),this.#e=
e,this.#t=r,this.#s=new St(e);for(let o of r)o.onEnd=()=>this.#a(o);this.#n=r.find(o=>o.keys===n[0]),this.keys=this.#n.keys,
this.settings=this.#n.settings}#a(e){if(this.#r)return;if(this.#r=e,!e.isKept)for(let o of this.#t)o.stopRenewing();let n=B(
this.#e),r=new St(this.#e);r.extend(n,this.expiresAt()-n.wall),this.#o=r}get token(){return this.#n.token}get fence(){return this.#n.
fence}get ttl(){return this.#n.ttl}get isFreed(){return this.#t.every(e=>e.isFreed)}left(){return this.#t.reduce((e,n)=>Math.
min(e,n.left()),1/0)}expiresAt(){return this.#o?Math.floor(this.#e.now()+this.#o.left()):this.#t.reduce((e,n)=>Math.min(
e,n.expiresAt()),1/0)}async#c(e){let n=this.#t.map(e);return await Promise.allSettled(n),Promise.all(n)}async refresh(e,n){
return this.left()?(await this.#c(r=>r.refresh(e,n)).catch(r=>{if(!this.#r)throw r}),this.left()>0):!1}async extend(e){if(!this.
left())throw this.lossError();if(await this.#c(n=>n.extend(e)).catch(n=>{throw this.#r?this.lossError():n}),!this.left())
throw this.lossError();return this.expiresAt()}async release(){return(await this.#c(n=>n.release())).every(Boolean)}async releaseQuietly(){
let e=await this.#c(n=>n.releaseQuietly());return e[this.#t.indexOf(this.#r)]??e.find(Boolean)}lossError(){return(this.#r??
this.#n).lossError()}#l(){this.#r||this.#s.left()>0||this.#s.extend(B(this.#e),Math.min(this.left(),Oy))}signal(){if(this.#l(),
this.#i)return this.#i.signal;let e=new AbortController;this.#i=e;for(let n of new Set([this.#r??this.#n,...this.#t])){let r=n.
signal(),o=()=>e.abort(r.reason);r.aborted?o():r.addEventListener("abort",o)}return e.signal}};var No=class{#e;#t=new Set;#n={value:0,drawnAt:-1/0};constructor(e){this.#e=e}now(){return this.#e.now()}monotonic(){return this.#e.
monotonic()}randomBytes(e){return this.#e.randomBytes(e)}random(){let e=this.monotonic();return e-this.#n.drawnAt>Ni&&(this.#n=
{value:this.#e.random(),drawnAt:e}),this.#n.value}timer(e,n){let r=this.#r(e)??this.#o(e),o=()=>n();return r.callbacks.add(
o),{cancel:()=>this.#s(r,o),unref:()=>r.timer.unref()}}#r(e){let n=this.monotonic()+e;for(let r of this.#t)if(r.dueAt<=n&&
r.dueAt>=n-mo(e))return r}#o(e){let n=this.monotonic()+e,r=this.#e.timer(e,()=>{this.#t.delete(o);for(let s of o.callbacks)
s()}),o={dueAt:n,callbacks:new Set,timer:r};return this.#t.add(o),o}#s(e,n){e.callbacks.delete(n),!(e.callbacks.size>0)&&
(e.timer.cancel(),this.#t.delete(e))}};function xl(t){let e={clock:new No(t.clock),background:new No(t.background)};return Object.
assign(Object.create(t),e)}async function Cl(t,e,n,{waitEndsAt:r,outageLimit:o}){let s=e.reduce((u,d)=>Math.max(u,d.fence),0),i=t.clock.monotonic(),
a=i+Ay(n,r-i),c=await xy(t,o,a,u=>un(t,n.signal,Math.min(a,u),d=>Cy(t,e,s,{retriesEndAt:a,outageEndsAt:u},d)));for(let[u,
d]of e.entries())d.onExtendReply(c[u]),d.left()<=an(n.ttl)&&d.lose("expired");let l=e.find(u=>u.hasEnded);return l?{loss:l.
lossError()}:{holds:e.map(u=>vy(t,u,n,s))}}function Ay(t,e){let{commandTimeout:n,maxAttempts:r}=t,o=tt(t)?1/0:e;return Math.
max(Math.min(o,r*n),n)}async function xy({clock:t},e,n,r){e.start(t.monotonic());try{for(;;){let o=e.endsAt;try{return await r(
o)}catch(s){if(!(Math.min(n,e.endsAt)>Math.max(o,t.monotonic())))throw s}}}finally{e.stop()}}function Cy({store:t,clock:e},n,r,{
retriesEndAt:o,outageEndsAt:s},i){let a=t,c=n.map(d=>({hold:d,cancellation:new J})),l=()=>{let d=ho();for(let{cancellation:m}of c)
m.cancel(d)};i.abandon=l;let u=c.map(({hold:d,cancellation:m})=>{let f={store:t,clock:e,name:d.keys.name,commandTimeout:Math.
min(d.settings.commandTimeout,s-e.monotonic()),until:Math.min(o,s),cancellation:m,policy:"wait"};return ke(f,"acquire lo\
ck",h=>a.join(d.claim,r,h))});return Promise.all(u).catch(d=>{throw l(),d})}function vy(t,e,n,r){let o=e.left();e.handOver();
let i={claim:{...e.claim,settings:n},fence:n.fence?r:void 0,wasQueued:e.wasQueued},a=new le(t,n,i),c=n.ttl-Be(n.ttl);return a.
prolong({...B(t.clock),left:Math.min(n.ttl,o+c)},o),a}var _y=(t,e)=>t.lock<e.lock?-1:1,vl=500,Io=class{#e;#t;#n;#r;#o;#s;#i;#a=[];#c=[];#l;#m=0;#u=[];#d=!1;#f=!1;#p=0;#h;constructor(e,n,r){
this.#e=xl(e),this.#t=n,this.#n=r,this.#r={...r,minHold:0,maxHold:1/0,fence:!0,renew:!0,heldBy:"wait"},this.#o=e.clock.monotonic(),
this.#s=this.#o+(r.ifAvailable?0:r.wait),this.#i=new Ot(e,r),this.#l=new Lo(e.store.transport,r,this.#s)}run(){return this.#e.
waits.add(this,this.#o),this.#h=this.#y(),this.#h}async#y(){let{clock:e}=this.#e;try{for(;await this.#w();){let n={waitEndsAt:this.#s,
outageLimit:this.#i},r=await Cl(this.#e,this.#a,this.#n,n);if("holds"in r)return new Po(e,this.#t,r.holds);if(this.#p++,
await this.#k(this.#s-e.monotonic()),e.monotonic()>=this.#s||this.#p>=this.#n.maxAttempts)throw r.loss}await this.#k(2*this.#n.
commandTimeout);return}catch(n){throw Br(n,"TIMEOUT")?await this.#k(this.#g,this.#u).catch(()=>{}):this.#S(),n}finally{this.#i.
stop(),this.#e.waits.delete(this)}}get#g(){return this.#u.length===0?vl:Math.min(vl,this.#n.commandTimeout)}async#w(){let e=[
...this.#t].sort(_y);for(let[n,r]of e.entries()){let o=this.#c[0]??this.#R(r);o.earlyRequest&&(this.#i.start(this.#e.clock.
monotonic()),await o.earlyRequest);let s=await(o.hasEarlyReply?At(o):this.#b(o,e,n));if(s?.outcome!=="granted")return!1;
this.#T(o,s)}return!0}#b(e,n,r){r<this.#m&&this.#E(e);let o=At(e);this.#m=r+this.#l.current;let s=this.#l.chooseTimeout(
this.#e.clock.monotonic());for(let[i,a]of n.slice(r+1,this.#m).entries())(this.#c[i+1]??this.#R(a)).sendEarly(s);return o}#E({
report:e}){e.failure&&(this.#l.onFailure(e.failure),this.#f||e.onRetry())}#T(e,n){let{schedule:r,report:o}=e;this.#c.shift(),
this.#a.push(le.granted(this.#e,e,n)),this.#d=!0,this.#f||=o.failure!==void 0,this.#p+=(this.#n.steal?r.attempts:r.requestsSent)-
1,this.#l.onAcquired(r,this.#e.clock.monotonic())}#R(e){let n={calledAt:this.#o,mayOverrun:this.#d||this.#c.length>0,countEarlierRetries:()=>this.#p,
outageLimit:this.#i,onBusy:()=>this.#O()},r=new it(this.#e,e,this.#r,n);return this.#c.push(r),r}#O(){for(let e of this.#c.
splice(1))this.#u.push(e.leave())}#S(e=[]){for(let r of this.#c.splice(0))r.leave();let n=this.#a.splice(0).map(r=>r.releaseQuietly());
return ye(this.#n.waitUntil,Promise.all([...n,...e]))}async#k(e,n){let{clock:r}=this.#e,o=this.#S(n);e<=0||await un(this.#e,
this.#n.signal,r.monotonic()+e,s=>P(r,e,o,s).catch(()=>{}))}get until(){return this.#s}settled(){return this.#h??Promise.
resolve()}end(){}};var _l=(t,e)=>`${t} =${e}`,Ll=t=>`${t} !`,Pl=t=>`${t} `;function ur(t=""){let[e,n="",r=""]=/^([1-9]\d*) ([=!])/.exec(t)??
[];if(e)return{fence:n,kind:r,text:r==="="?t.slice(e.length):""}}var Do="match('^([1-9]%d*) ([=!])')",Gi=(t="")=>Number.
parseInt(t,10)||0,Ki="match('^%d+')";var q=`
local call, lock, record = redis.call, KEYS[1], KEYS[2]
local id = token:${qe} -- holdfast ${v}

local function ms(number) return ('%.0f'):format(number) end

local function reply(outcome, left, fence, value)
  local holder_id, label
  if value then holder_id, label = value:${Tc} end
  return { outcome, left or -1, fence or '', '=' .. (holder_id and #holder_id == ${23} and label or '') }
end

-- Returns the lock's last fencing token, the record's items, and the mark of this token ID if it has one.
local function read_record(token_id)
  local last_fence, items = (call('GET', record) or ''):match('^(%d*)(.*)$')
  local at = items:find(token_id, 1, true)
  return last_fence, items, at and items:sub(at - 1, at - 1)
end

-- Returns the next fencing token, which is at least the server time in microseconds, and how many ms it is ahead of it.\

local function next_fence(last_fence, time)
  local now = time[1] * 1000000 + time[2]
  local fence = math.max((tonumber(last_fence) or 0) + 1, now)
  assert(fence < ${Number.MAX_SAFE_INTEGER+1}, 'the last fence of this name is too large')
  return ('%.0f'):format(fence), math.ceil((fence - now) / 1000)
end

-- Records a new last grant, which makes the previous one spent. The last two arguments come from next_fence.
local function record_grant(granted_id, items, record_ttl, fence, ahead)
  if items:sub(1, 1) == '${R}' then items = '${j}' .. items:sub(2) end
  call('SET', record, fence .. '${R}' .. granted_id .. items:sub(1, ${pe}), 'PX', ms(ahead + record_ttl))
  return fence
end

-- Sets a key for the holder. If Redis is out of memory, PEXPIRE still works and lets the script's later writes through.\

local function write(key, value, ttl)
  if not pcall(call, 'SET', key, value, 'PX', ttl) then
    call('PEXPIRE', key, ttl)
    call('SET', key, value, 'PX', ttl)
  end
end
`,dr=`
if not held or held == token or held == '${"?"}' .. token then
  local left, fence = ttl, ''
  if held == token then left = call('PTTL', lock) end

  -- A token that is in the record keeps its fencing token while it has the lock, and is spent afterwards.
  if record_ttl ~= '' then
    local last_fence, items, mark = read_record(id)
    if not mark then
      fence = record_grant(id, items, record_ttl, next_fence(last_fence, call('TIME')))
    elseif held and mark == '${R}' then
      fence = last_fence
    else
      return reply('spent')
    end
  end

  -- Acquire a free lock, or confirm a reservation.
  if not held then
    call('SET', lock, token, 'PX', ttl)
  elseif held ~= token then
    write(lock, token, ttl)
  end
  return reply('granted', left, fence)
end
`,Qi=`${dr}
return reply(held:${Xr} and 'relayed' or 'busy', wants_time_left == '1' and call('PTTL', lock), '', held)`,Vi=`
local token, ttl, record_ttl, wants_time_left = unpack(ARGV)
${q}
-- A wait's first request usually finds the lock free, so SET NX saves a billed command. Polls and tries usually do not.\

local is_set = false
if wants_time_left == '1' and record_ttl ~= '' then
  local ok, status = pcall(call, 'SET', lock, token, 'NX', 'PX', ttl)
  is_set = ok and status
end

if is_set then
  local ok, fence = pcall(function()
    local last_fence, items, mark = read_record(id)
    if mark then return nil end
    return record_grant(id, items, record_ttl, next_fence(last_fence, call('TIME')))
  end)
  if ok and fence then return reply('granted', ttl, fence) end

  -- The token is spent or a command failed. Undo the SET, and let the general path report it.
  call('DEL', lock)
end

local held = call('GET', lock)
`,Nl=`${Vi}${Qi}`,Il=`
-- Before Redis 7, GT is an error.
if not pcall(call, 'PEXPIRE', lock, ttl, 'GT') then
  local left = call('PTTL', lock)
  if left >= 0 and left < tonumber(ttl) then call('PEXPIRE', lock, ttl) end
end
`,Mo=`
local token, ttl = unpack(ARGV)
${q}
local held = call('GET', lock)
if held == token or held == '${"?"}' .. token then
  if ttl ~= '' then ${Il} end

  -- Confirm a reservation, because a failover can lose the write that first confirmed it. This write may fail in
  -- verify() if Redis is out of memory.
  if held ~= token then redis.pcall('SET', lock, token, 'KEEPTTL') end
  return reply('held', ttl ~= '' and ttl or call('PTTL', lock))
end

-- The token has lost the lock, so report how.
local mark = record and select(3, read_record(id))
if mark == '${Z}' then return reply('forced', -1, '', held) end
if held and held ~= '${"."}' .. token then return reply('busy', -1, '', held) end
return reply('gone', -1, '', held)`,Dl=`
local token, ttl, record_ttl, fence = unpack(ARGV)
${q}
if call('GET', lock) ~= token then return reply('gone') end
${Il}
local last_fence, items = read_record(id)
if (tonumber(last_fence) or 0) < tonumber(fence) then
  call('SET', record, fence .. items, 'PX', ms(math.max(call('PTTL', record), tonumber(record_ttl))))
end
return reply('held', ttl)`,Yi=`local held, kept = call('GET', lock), '${"."}' .. token
if held == token or held == '${"?"}' .. token then
  if keep_for == '0' then call('DEL', lock) else write(lock, kept, keep_for) end
  return reply('freed')
end

-- A duplicate of a release with minHold.
if held == kept then return reply('freed') end

-- The token does not hold the lock, and the record may say why.
local last_fence, items, mark = read_record(id)
if mark == '${Z}' then return reply('forced') end
if mark or record_ttl == '' then return reply('gone') end

-- Record the token as spent. The item of the last grant stays first.
local split = items:sub(1, 1) == '${R}' and ${Je} or 0
local older = items:sub(split + 1, split + ${pe-Je})
local text = (last_fence == '' and 0 or last_fence) .. items:sub(1, split) .. '${j}' .. id .. older
write(record, text, ms(math.max(call('PTTL', record), tonumber(record_ttl))))

-- A full record may have evicted the token.
return reply(#items < ${er} and 'unrecorded' or 'gone')`,Ct=`
local token, keep_for, record_ttl = unpack(ARGV)
${q}
${Yi}`,vt=`
local token, result_ttl, result = ARGV[1], unpack(ARGV, #ARGV - 1)
if redis.call('GET', KEYS[1]) == token then
  -- Without the function, Redis 6.2 starts its error with "=[C]: -1:", which the client does not recognize.
  local ok, reason = pcall(function() redis.call('SET', KEYS[#KEYS], result, 'PX', result_ttl) end)
  if not ok then
    redis.call('DEL', KEYS[#KEYS])
    return { 'refused', -1, '', '=' .. (reason.err or reason) }
  end
end
`,Xi=`
local function notify_flight(successor)
  if not held:${Jn} then return end

  local stored = KEYS[4] and ARGV[#ARGV]:${Do}
  if not stored and successor and successor:${Jn} then return end

  local hash = 0
  for at = 1, #KEYS[1] do hash = (hash * ${eo} + KEYS[1]:byte(at)) % ${to} end
  redis.pcall('PUBLISH', ('${Zr}%d'):format(hash), stored and '${no}' or '${en}')
end
`,Ml=`
local token, ttl, record_ttl, expected = unpack(ARGV)
${q}
local held = call('GET', lock)
local last_fence, items, mark = read_record(id)
if held == token then
  -- Finish an earlier copy that was stopped before it wrote the record, in which the old holder is still the last grant\
.
  -- Any other mark comes from an earlier attempt with the same token.
  if mark ~= '${R}' then
    items = items:gsub('%${R}', '${Z}', 1)
    last_fence = record_grant(id, items, record_ttl, next_fence(last_fence, call('TIME')))
  end
  return reply('granted', call('PTTL', lock), last_fence)
end
if held ~= expected then return reply(held and 'busy' or 'gone', -1, '', held) end

write(lock, token, ttl)
${Xi}
notify_flight()

-- Move the old holder to the front of the record. If only minHold kept its lock, it was not forced out.
local marker, old_id = held:${Sc}
if old_id and #old_id == ${23} then
  local at = items:find(old_id, 1, true)
  if at then items = items:sub(1, at - 2) .. items:sub(at + ${23}) end
  local mark = marker == '${"."}' and '${j}' or '${Z}'
  items = mark .. old_id .. items:gsub('%${R}', '${j}', 1)
end

local fence = record_grant(id, items, record_ttl, next_fence(last_fence, call('TIME')))
return reply('granted', ttl, fence)`,ql=`
local wants_value, token = ARGV[1], ''
${q}
local held = call('GET', lock)

local function describe_lock()
  if not held then return reply('free') end
  local left = call('PTTL', lock)
  if wants_value == '1' then return { 'held', left, '', '=' .. held } end
  if held:sub(1, 1) == '${"."}' then return reply('kept', left) end

  local fence = held:${zr}
  if fence then return reply('shared', left, fence) end

  local holder_id = held:gsub('^%${"?"}', ''):${qe}
  local last_fence, _, mark = read_record(holder_id)
  return reply('held', left, #holder_id == ${23} and mark == '${R}' and last_fence, held)
end

local response = describe_lock()
if KEYS[3] then response[5] = call('ZCOUNT', KEYS[3], '0', '${re}') end
return response`,We=`
local cursor, pattern = unpack(ARGV)
local page = redis.call('SCAN', cursor, 'MATCH', pattern, 'COUNT', '100', 'TYPE', 'string')
local response = { '=' .. page[1] }
for i, key in ipairs(page[2]) do response[i + 1] = '=' .. key end
return response`;var Ly=["nextToken","nextTtl","forced","wantsFence"],ge={acquire:{kind:"acquire",args:["token","ttl","recordTtl","wantsT\
imeLeft"],outcomes:["granted","busy","relayed","spent"]},extend:{kind:"extend",args:["token","ttl"],outcomes:["held","go\
ne","forced","busy"]},release:{kind:"release",args:["token","keepFor","recordTtl"],outcomes:["freed","gone","forced","un\
recorded"]},force:{kind:"force",args:["token","ttl","recordTtl","expected"],outcomes:["granted","busy","gone"]},query:{kind:"\
query",args:["wantsValue"],outcomes:["held","shared","kept","free"]},scan:{kind:"list",args:["cursor","pattern"],outcomes:[]},
join:{kind:"acquire",args:["token","ttl","recordTtl","fence"],outcomes:["held","gone"]},"queue-acquire":{kind:"acquire",
args:["token","ttl","recordTtl","address","entryTtl","waited","fair"],outcomes:["granted","spent","busy","waiting","watc\
h","handed"],counted:["waiting","watch","handed"],texts:{handed:"value"}},"queue-release":{kind:"release",args:["token",
"keepFor","recordTtl","address","nextToken","nextTtl"],outcomes:["freed","granted","gone","forced","unrecorded"]},"share\
d-acquire":{kind:"acquire",args:["token","ttl","recordTtl","address","entryTtl","waited","fair"],outcomes:["granted","sp\
ent","busy","waiting","watch","handed"],counted:["waiting","watch","handed"],texts:{handed:"value"}},"shared-extend":{kind:"\
extend",args:["token","ttl"],outcomes:["held","gone","forced","busy"]},"shared-release":{kind:"release",args:["token","k\
eepFor","recordTtl","address","forced"],outcomes:["freed","gone","forced","unrecorded"]},"shared-query":{kind:"query",args:[
"unused"],outcomes:[]},"quorum-acquire":{kind:"acquire",args:["token","ttl","recordTtl","wantsTimeLeft","wantsUptime"],outcomes:[
"granted","busy","spent"],texts:{granted:"run",busy:"value"}},"quorum-extend":{kind:"extend",args:["token","ttl"],outcomes:[
"held","gone","forced","busy"],timed:"gone"},"quorum-repair":{kind:"acquire",args:["token","ttl","recordTtl","fence","de\
adline"],outcomes:["held","gone"]},"quorum-release":{kind:"release",args:["token","keepFor","recordTtl"],outcomes:["free\
d","gone","forced","unrecorded"]},"quorum-query":{kind:"query",args:["unused"],outcomes:["held","free"],texts:{held:"val\
ue"}},"flight-acquire":{kind:"acquire",args:["token","ttl","recordTtl","wantsTimeLeft","failuresAfter","resultsAfter"],outcomes:[
"granted","busy","relayed","flying","spent","kept","failed"],texts:{kept:"result"}},"flight-query":{kind:"acquire",args:[
"wantsFence"],outcomes:["kept","failed","free"],texts:{kept:"result"}},"flight-store":{kind:"release",args:["token","res\
ultTtl","result"],outcomes:["held","gone"]},"result-release":{kind:"release",args:["token","keepFor","recordTtl"],outcomes:[
"freed","gone","forced","unrecorded","refused"],texts:{refused:"reason"}},"result-queue-release":{kind:"release",args:["\
token","keepFor","recordTtl","address"],outcomes:["freed","granted","gone","forced","unrecorded","refused"],texts:{refused:"\
reason"}}};function W(t,e){let n=ge[t].args,r={};for(let[o,s]of n.entries())r[s]=e[o]??"";return r}function wn(t,e){let n=ge[t].
args,r=n.map(s=>Py(e[s])),o=s=>r[s]===""&&Ly.includes(n[s]);for(;o(r.length-1);)r.pop();return r}function Py(t){return t===
void 0||t===!1?"":t===!0?"1":`${t}`}function Fl(t,{resultTtl:e,result:n}){return[...t,`${e}`,n]}function $l(t){let[e="",
n=""]=t.slice(-2);return{releaseList:t.slice(0,-2),resultTtl:e,result:n}}var Ny=ge["result-queue-release"],Ul=t=>t<1/0?t:void 0,at=class{transport;clock;#e;#t=e=>{throw new A(se(this.transport,
e))};constructor(e,n,r){this.transport=e,this.clock=n,this.#e=r}script(e,n,r,o,s={}){let i=typeof o=="function"?()=>wn(n,
o()):wn(n,o),a=s.replies??ge[n];return this.#n(e,this.#e[n],a,r,i,s)}#n(e,n,r,o,s,{onLate:i,copies:a}){let c=({reply:d,sentAt:m})=>sl(
d,r,m),l;return e(d=>{let m=typeof s=="function"?s():s,f=h=>this.transport.eval(n,o,m,Ul(d),h);return l=this.#r(a?()=>a.
trackScript(this.transport,f):f),l}).then(c,d=>{let m=se(this.transport,d);throw i&&m.kind==="timeout"&&l.then(c).then(i,
()=>{}),new A(m)})}#r(e){let n=B(this.clock);return e().then(r=>({reply:r,sentAt:n}))}list(e,n,r,o){let s=this.#e[n],i=wn(
n,o);return e(a=>this.transport.eval(s,r,i,Ul(a))).then(Fi,this.#t)}set({keys:e,token:n,settings:r},o){let s={nx:!0,px:r.
ttl};return o(a=>this.#r(()=>this.transport.set(e.lock,n,s,a))).then(({reply:a,sentAt:{mono:c,wall:l}})=>{if(a!==null){if(a!==
"OK")throw ee(a);return{outcome:"granted",left:r.ttl,fence:void 0,mono:c,wall:l}}},this.#t)}async acquire({keys:e,token:n,
settings:r},{fence:o,wantsTimeLeft:s},i){let a={token:n,ttl:r.ttl,recordTtl:o?r.recordTtl:void 0,wantsTimeLeft:s},c=await this.
script(i,"acquire",[e.lock,e.record],a);if(c.outcome==="granted"&&o!==!!c.fence)throw ee([c.outcome]);return c}release(e,n,r,o,s){
let i=this.#e[e],a=wn(e,o),c={copies:n.copies},l=u=>{if(!u)return this.#n(s,i,ge[e],r,a,c);let{value:d,ttl:m}=u,f=[...r,
tn+n.claim.keys.lock],h=Fl(a,{resultTtl:m,result:d});return this.#n(s,vt+i,Ny,f,h,c).then(p=>{if(p.outcome==="refused")throw new w(
`${p.reason}`,{definitive:!0});return p}).catch(async p=>{let y=uo(se(this.transport,p),d),{failure:g}=y;if(!g.refused||
g.retryable)throw y;let k=await l(u.instead);return u.refused?.(g),k})};return l(n.result?.())}async*scan(e,n){let r=`${e.
replace(/[\\*?[\]^-]/g,"\\$&")}*`;for(let o of this.transport.nodes?.()??[this.transport]){let s="0";do{let i=wn("scan",
{cursor:s,pattern:r}),a=await n(()=>Iy(o,e,i).catch(this.#t));s=a.shift(),yield*a}while(s!=="0")}}};function Iy(t,e,n){return t.
connection==="single"?Dy(t,e,n):My(t,e,n)}async function Dy(t,e,n){try{return qo(await t.eval(We,[e],n))}catch(r){if(!Bc(
se(t,r)))throw r;return qo(await t.eval(We,[],n))}}async function My(t,e,n){try{return qo(await t.eval(We,[],n))}catch(r){
if(!jc(se(t,r)))throw r;return t.eval(We,[e],n).then(qo,()=>{throw r})}}function qo(t){let e=Fi(t);if(!e.length)throw ee(
t);return e}var Hl=`
local stored = redis.call('GET', KEYS[3]) or ''
local fence, kind = stored:${Do}
`,jl=`
local function read_last_fence()
  local known = tonumber((redis.call('GET', KEYS[2]) or ''):match('^%d+') or 0)
  if known > 0 then return ('%.0f'):format(known) end

  local time = redis.call('TIME')
  return ('%.0f'):format(time[1] * 1000000 + time[2])
end
`,Bl=`
local token, ttl, record_ttl, wants_time_left, failures_after, results_after = unpack(ARGV)
${Hl}${jl}
-- Return what is stored if it is new enough.
local function is_newer(after) return after ~= '' and tonumber(fence) > tonumber(after) end
if kind == '${"="}' and is_newer(results_after) then return { 'kept', -1, fence, stored:sub(#fence + 2) } end
if kind == '${"!"}' and is_newer(failures_after) then return { 'failed', -1, fence, '=' } end

-- Otherwise, try to become the caller that computes.
${q}
local held = call('GET', lock)
local function acquire() ${Qi}
end
local response = acquire()
if response[1] == 'granted' then
  if kind == '${"!"}' then redis.call('DEL', KEYS[3]) end
  return response
end

-- Tell the waiter which fencing token a new result will exceed, and whether it will be notified.
if results_after == '' then
  response[3] = read_last_fence()
elseif kind then
  response[3] = fence
end
if response[1] == 'relayed' and held:${Jn} then response[1] = 'flying' end
return response`,Wl=`
local wants_last = ARGV[1]
${Hl}${jl}
if wants_last == '1' then return { 'free', -1, read_last_fence(), '=' } end
if not kind then return { 'free', -1, '', '=' } end
if kind == '${"!"}' then return { 'failed', -1, fence, '=' } end
return { 'kept', -1, fence, stored:sub(#fence + 2) }`,$o=`
local token, ttl, value = unpack(ARGV)
${q}
local stored_fence = tonumber((call('GET', KEYS[3]) or ''):${Ki} or 0)
local fence = tonumber(value:${Ki})
if stored_fence == fence then return reply('held') end
if stored_fence > fence or call('GET', lock) ~= token then return reply('gone') end

call('SET', KEYS[3], value, 'PX', ttl)
return reply('held')`;var mr=`
local queue, entry = KEYS[3], address .. ' ' .. token
local time = call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local last_fence, items, mark = read_record(id)

-- Removes a queue entry, and its address if the caller polls. Deletes the queue along with its last entry.
local function dequeue(entry, id)
  if call('ZREM', queue, entry, id) == 0 then return end
  if redis.pcall('ZCOUNT', queue, '0', '${re}') == 0 then call('DEL', queue) end
end

-- Returns the first live waiter, and removes the expired entries and spent tokens ahead of it. Stops after 200, so that\

-- a long queue cannot block Redis.
local function first_waiter()
  for _ = 1, ${zt} do
    local entry = call('ZRANGE', queue, '0', '0')[1] or ''
    local address, token = entry:match('^(%S+) (.*)$')
    if not token then return end

    local id, left = token:${qe}, math.floor((call('ZSCORE', queue, address) or 0) - now)
    -- No entry has more than 11 s left, unless the server's clock was set back.
    if left > 0 and left < ${tr} and not items:find(id, 1, true) then
      return { entry = entry, address = address, token = token, id = id, left = left }
    end
    dequeue(entry, id)
  end
end

-- Publishes the waiter's ID, unless it polls.
local function wake(waiter)
  if waiter and waiter.address ~= waiter.id then redis.pcall('PUBLISH', waiter.address, waiter.id) end
end

-- Hands the lock to the first waiter, unless that is this caller, and returns the lock's new value. The ? reserves the
-- lock until the waiter confirms, or a caller that releases and reacquires would always win. The reservation expires
-- with the waiter's entry, so the longer ago a waiter crashed, the less it delays the others.
local function hand_over()
  local waiter = first_waiter()
  if not waiter or waiter.token == token then return end

  dequeue(waiter.entry, waiter.id)
  record_grant(waiter.id, items, record_ttl, next_fence(last_fence, time))
  call('SET', lock, '${"?"}' .. waiter.token, 'PX', ms(waiter.left))
  wake(waiter)
  return '${"?"}' .. waiter.token
end
`,zi=`
if entry_ttl == '' then return reply('busy', left, '', held) end

-- This write comes first because it works even if Redis is out of memory, and lets the later writes through.
call('PEXPIRE', queue, '${nr}')

-- Refresh the address, which keeps all of its entries alive.
call('ZADD', queue, ms(now + entry_ttl), address)

local ahead = call('ZRANK', queue, entry)
if not ahead then
  -- Remove expired addresses.
  call('ZREMRANGEBYSCORE', queue, '${re+1}', ms(now))

  -- A new waiter goes to the back regardless of the clock. One whose entry was lost rejoins at the time its call began.\

  local began_at = now - ${Ze} - (tonumber(waited) or 0)
  local back = waited == '' and call('ZREVRANGEBYSCORE', queue, '${re}', '0', 'WITHSCORES', 'LIMIT', '0', '1')[2]
  call('ZADD', queue, ms(math.max((back or 0) + 1, began_at)), entry)

  -- A queue that this script has created has no TTL yet.
  ahead = call('ZRANK', queue, entry)
  if ahead == 0 then call('PEXPIRE', queue, '${nr}') end
end

if held:sub(1, 1) == '${"?"}' then return { 'handed', left, '', '=' .. held, ahead } end

-- The first waiter has to watch a holder whose release will not notify it.
local may_sleep = ahead > 0 or held:sub(1, 1) == '${"."}' or held:${Xr}
local response = reply(may_sleep and 'waiting' or 'watch', left, '', held)
response[5] = ahead
return response`,Gl=`
local function fast_grant(token, ttl, ...)
  -- The record must be empty or start with a timestamp and its grant, and the token must be new to it.
  local text, id = redis.call('GET', KEYS[2]) or '', token:${qe}
  if text ~= '' then
    if text:sub(${fe+1}, ${fe+1}) ~= '${R}' then return end
    if text:find(id, 1, true) then return end
  end

  local time = redis.call('TIME')
  local fence = time[1] * 1000000 + time[2]
  if fence <= (tonumber(text:sub(1, ${fe})) or 0) then return end

  if ... then redis.call('ZREM', KEYS[3], ...) end
  local items = id .. text:sub(${fe+1}, ${fe+pe}):gsub('%${R}', '${j}', 1)
  redis.call('SET', KEYS[2], ('%.0f'):format(fence) .. '${R}' .. items, 'PX', record_ttl)
  redis.call('SET', KEYS[1], token, 'PX', ttl)
  return fence
end
`,Kl=`
local token, ttl, record_ttl, address, entry_ttl, waited, fair = unpack(ARGV)
${Gl}
local held = redis.call('GET', KEYS[1])
local may_overtake = waited == '' and fair == ''

-- Grant without reading the queue if the lock is free and the caller may overtake, or if it is already the caller's.
if not held and may_overtake then
  local fence = fast_grant(token, ttl)
  if fence then return fence end
end
${q}
if held or may_overtake then ${dr} end

${mr}
-- A token that is in the record but does not have the lock is spent.
if mark then
  dequeue(entry, id)
  return reply('spent')
end

-- A free lock goes to the first waiter. It stays free only if nobody is ahead of this caller.
if not held then held = hand_over() end
if not held then
  dequeue(entry, id)
  local fence = record_grant(id, items, record_ttl, next_fence(last_fence, time))
  call('SET', lock, token, 'PX', ttl)
  return reply('granted', ttl, fence)
end

local left = call('PTTL', lock)
${zi}`,fr=`
local token, keep_for, record_ttl, address, next_token, next_ttl = unpack(ARGV)
${Gl}
local held = redis.call('GET', KEYS[1])
local holds = held == token or held == '${"?"}' .. token
local frees = holds and keep_for == '0'
${Xi}
if frees then
  local first_entry, second_member = unpack(redis.call('ZRANGE', KEYS[3], '0', '1'))

  -- Nobody is waiting, so delete the lock. DEL returns 1.
  if not first_entry then
    notify_flight()
    return redis.call('DEL', KEYS[1])
  end

  -- Grant the lock directly to a waiter in this process, which saves a message and a round trip.
  if first_entry == address .. ' ' .. (next_token or '') then
    local fence = fast_grant(next_token, next_ttl, first_entry, address .. ' ' .. token)
    if fence then
      notify_flight(next_token)
      -- An entry contains a space, and an address does not.
      local has_entries = (second_member or ''):find(' ', 1, true)
      if not has_entries then redis.call('DEL', KEYS[3]) end
      return fence
    end
  end
end

${q}${mr}
-- With minHold, or when the first waiter gives up, no release may follow, so the next waiter must learn when the lock
-- expires.
local must_wake = not frees and (holds or call('ZRANK', queue, entry) == 0)
dequeue(entry, id)

-- Hand the lock over to the first live waiter.
local successor
if frees then successor = hand_over() end
if holds then notify_flight(successor) end
if successor then return ${1} end

-- Nobody got the lock, so the rest is an ordinary release.
if must_wake then wake(first_waiter()) end
${Yi}`;var Ql=`
local wants_uptime = ARGV[5]
local function acquire() ${Vi}${dr}
  return { 'busy', wants_time_left == '1' and call('PTTL', lock) or -1, '', '=' .. held }
end
local response = acquire()
if response[1] ~= 'granted' or wants_uptime ~= '1' then return response end

-- The server may deny INFO.
local ok, info = pcall(redis.call, 'INFO', 'server')
if ok and type(info) == 'string' then
  local function info_field(name)
    local _, at = info:find(name, 1, true)
    return at and info:match('^%-?%w+', at + 1) or ''
  end
  response[4] = '=' .. info_field('run_id:') .. ' ' .. info_field('uptime_in_seconds:')
end
return response`,Vl=`
local function extend() ${Mo}
end
local response = extend()

if response[1] == 'gone' then
  local time = redis.call('TIME')
  response[3] = ('%.0f'):format(time[1] * 1000000 + time[2])
end
return response`,Yl=`
local token, ttl, record_ttl, agreed, deadline = unpack(ARGV)
-- Some versions of gopher-lua overwrite another local if these are a single assignment.
agreed = tonumber(agreed)
deadline = tonumber(deadline)
${q}
local held, time = call('GET', lock), call('TIME')
local now = time[1] * 1000000 + time[2]
local last_fence, items, mark
if record_ttl ~= '' then last_fence, items, mark = read_record(id) end

-- Restore the lock.
local has_ended = mark == '${Yt}' or mark == '${Z}'
if not held and ttl ~= '' and not has_ended and now <= deadline then
  call('SET', lock, token, 'PX', ttl)
  held = token
end
if held ~= token then return reply('gone') end

-- Make this token the last grant, with at least the agreed fencing token.
if record_ttl ~= '' then
  local recorded = tonumber(last_fence) or 0
  if mark ~= '${R}' or recorded < agreed then
    local fence = math.max(agreed, recorded)
    local at = mark and items:find(id, 1, true)
    if at then items = items:sub(1, at - 2) .. items:sub(at + ${23}) end

    last_fence = ('%.0f'):format(fence)
    local text = last_fence .. '${R}' .. id .. items:gsub('%${R}', '${j}'):sub(1, ${pe})
    call('SET', record, text, 'PX', ms(math.max(0, math.ceil((fence - now) / 1000)) + record_ttl))
  end
end
return reply('held', call('PTTL', lock), last_fence)`,Uo=`
local token, _, record_ttl = unpack(ARGV)
local function release() ${Ct}
end
local response = release()

-- Change the token's mark, unless it was forced out.
if record_ttl ~= '' and response[1] then
  local text = redis.call('GET', KEYS[2]) or ''
  local at = text:find(token:${qe}, 1, true)
  local mark = at and text:sub(at - 1, at - 1)
  if mark == '${R}' or mark == '${j}' then
    redis.pcall('SET', KEYS[2], text:sub(1, at - 2) .. '${Yt}' .. text:sub(at), 'KEEPTTL')
  end
end
return response`,Xl=`
local token = ''
${q}
local held = call('GET', lock)
if not held then return reply('free') end

local holder_id = held:${qe}
local last_fence, _, mark = read_record(holder_id)
return { 'held', call('PTTL', lock), #holder_id == ${23} and mark == '${R}' and last_fence or '', '=' .. held }`;var zl=t=>String(t).slice(1),Jl=`
local held = call('GET', lock)
local shared_fence = held and held:${zr}
local is_shared = type(shared_fence) == 'string'
local score = tonumber(call('ZSCORE', holders, token))
local is_active = score and score > now

-- A shared lock expires with its last holder, or with a score that the caller is about to write, if that is later.
local function set_expiry(next_score)
  local latest = call('ZREVRANGEBYSCORE', holders, '+inf', '-inf', 'WITHSCORES', 'LIMIT', '0', '1')[2]
  local left = math.ceil(math.max(tonumber(latest or now), next_score or 0)) - now
  if is_shared and left > 0 then call('PEXPIRE', lock, ms(left)) end
  call('PEXPIRE', holders, ms(math.max(0, left) + ${xe}))
end
`,Zl=`
local holders = KEYS[4]
${Jl}
-- Skip the queue commands in the common case that there is no queue. A stopped script can leave one without a TTL.
if call('PTTL', queue) == -2 then
  first_waiter = function() end
  dequeue = first_waiter
end

-- Removes expired tokens, because some callers never release and others never confirm.
local function remove_expired() call('ZREMRANGEBYSCORE', holders, ms(${xe} - now), ms(now - ${xe})) end

-- Sets the score to -now + 0.25, which is written as -(now - 1).75.
local function mark_lost(other) call('ZADD', holders, ms(1 - now) .. '${zl(1-Jt)}', other) end

local function count_holders() return call('ZCOUNT', holders, '(' .. ms(now), '+inf') end

-- Returns how many holders a token allows, including itself, or 0 if it wants an exclusive lock.
local function limit_of(other)
  local limit = other:${Oc}
  return limit == '*' and math.huge or tonumber(limit) or 0
end

-- Admits shared waiters from the front of the queue while their limits allow. It stops at 64, because each of them
-- admits more when it confirms. Returns true if no waiter is left ahead of this caller.
local function admit_waiters()
  for _ = 1, ${Jr} do
    local waiter = first_waiter()
    if not waiter or waiter.token == token then return true end

    -- A waiter that is already a holder or a tombstone only loses its entry.
    local is_new = not call('ZSCORE', holders, waiter.token)
    if is_new and count_holders() >= limit_of(waiter.token) then return end

    dequeue(waiter.entry, waiter.id)
    if is_new then
      call('ZADD', holders, ms(now + waiter.left) .. '${zl(rr)}', waiter.token)
      wake(waiter)
    end
  end
end
`,eu=`
local token, ttl, record_ttl, address, entry_ttl, waited, fair = unpack(ARGV)
${q}${mr}${Zl}
local function add_holder()
  remove_expired()
  score = now + ttl
  call('ZADD', holders, ms(score), token)
end

-- Grants a permit of a lock that is already shared. A duplicate request keeps its expiry.
local function grant_permit()
  local is_confirmed = score and score % 1 == 0
  if not is_confirmed then add_holder() end

  dequeue(entry, id)
  admit_waiters()
  set_expiry()
  return reply('granted', score - now, shared_fence)
end

-- Turns a free or reserved lock into a shared lock, with this caller as its first holder.
local function open_shared(fence)
  -- Any holders still listed lost the lock to a DEL or by force. Up to 1000 of them become tombstones, so that a
  -- delayed duplicate cannot admit them again, and the rest are removed.
  local lost = call('ZREVRANGEBYSCORE', holders, '+inf', '(' .. ms(now), 'LIMIT', '0', '${Zt}')
  for _, other in ipairs(lost) do mark_lost(other) end
  if #lost == ${Zt} then call('ZREMRANGEBYSCORE', holders, '(' .. ms(now), '+inf') end

  -- The holder comes first, so that a stopped script cannot leave a shared lock that nobody will release.
  add_holder()
  call('SET', lock, ${xc}, 'PX', ttl)
  shared_fence = fence
  is_shared = true

  -- Without waiters, the lock already expires with its only holder.
  dequeue(entry, id)
  if first_waiter() then
    admit_waiters()
    set_expiry()
  else
    call('PEXPIRE', holders, ms(ttl + ${xe}))
  end
  return reply('granted', score - now, shared_fence)
end

-- Confirm a lock that was handed over to this caller. It has its fencing token, unless the record was lost.
if held == '${"?"}' .. token then
  -- This write comes first because it works even if Redis is out of memory, and lets the later writes through.
  call('PEXPIRE', lock, ttl)
  if mark == '${R}' then return open_shared(last_fence) end
  return open_shared(record_grant(id, items, record_ttl, next_fence(last_fence, time)))
end

-- The caller was admitted from the queue, or this request is a duplicate.
if is_shared and is_active then return grant_permit() end

-- Any other token that is among the holders or in the record is spent.
if score or mark then
  dequeue(entry, id)
  return reply('spent')
end

-- A free lock goes to the first waiter, unless this caller may overtake.
local may_overtake = waited == '' and fair == ''
if not held and not may_overtake then held = hand_over() end
if not held then return open_shared(record_grant(id, items, record_ttl, next_fence(last_fence, time))) end

-- Join the holders if a permit is left after the waiters ahead have theirs.
local left, limit = call('PTTL', lock), limit_of(token)
if is_shared then
  local is_next = admit_waiters()
  if is_next and count_holders() < limit then return grant_permit() end
  set_expiry()

  if count_holders() >= limit then
    -- A permit becomes available when this holder expires.
    local expires_at = call('ZRANGE', holders, ms(-limit), ms(-limit), 'WITHSCORES')[2]
    left = math.floor(expires_at - now)
  end
end
${zi}`,tu=`
local token, ttl = ARGV[1], tonumber(ARGV[2])
${q}
local holders = KEYS[2]
local time = call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
${Jl}
if not held then return reply('gone') end
if not is_active then return reply('busy') end
if not is_shared then return reply('forced') end

if ttl and score < now + ttl then
  -- The score comes last, because the holder relies on it, so the keys must outlast it even if the script is stopped.
  -- PEXPIRE also works if Redis is out of memory, and lets the ZADD through.
  set_expiry(now + ttl)
  call('ZADD', holders, ms(now + ttl), token)
end
return reply('held', ttl or math.floor(score - now))`,Ho=`
local token, keep_for, record_ttl, address, forced = unpack(ARGV)
${q}${mr}${Zl}
-- Returns 'holding', 'lost' (to a DEL or by force), 'ended' (released or expired) or 'unknown'.
local function token_state()
  if held == '${"?"}' .. token then return 'holding' end
  if is_active then return is_shared and 'holding' or 'lost' end
  if not score then return 'unknown' end
  return score % 1 == ${Jt} and 'lost' or 'ended'
end

local state = token_state()
local holds = state == 'holding'
local was_first = call('ZRANK', queue, entry) == 0
remove_expired()
dequeue(entry, id)

-- Keep the permit for the rest of minHold. After the tombstone, a retry of a stopped script would no longer do that.
if holds and is_shared and keep_for ~= '0' then call('ZADD', holders, ms(now + keep_for), '${"."}' .. token) end

-- Leave a tombstone, even for an unknown token, whose acquire request may still arrive.
if state == 'lost' or (holds and forced == '1') then
  mark_lost(token)
else
  call('ZADD', holders, ms(-now), token)
end

-- A token with a tombstone checks for other holders too, because its first release may have been stopped here.
local was_last = holds
if is_shared then was_last = score and count_holders() == 0 end

if was_last then
  -- Hand the lock over, or delete it if nobody is waiting.
  local successor = hand_over()
  if not successor then call('DEL', lock) end
  call('PEXPIRE', holders, '${xe}')
else
  -- Pass the permit on. With minHold, or when the first waiter gives up, no release may follow, so wake the next waiter\
.
  if holds then admit_waiters() end
  if keep_for ~= '0' or was_first then wake(first_waiter()) end
  set_expiry()
end

if holds then return reply('freed') end
if state == 'ended' then return reply('gone') end
if state == 'lost' and held then return reply('forced') end
return reply('unrecorded')`,jo=`
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local found = redis.call('ZREVRANGEBYSCORE', KEYS[4], '+inf', ('(%.0f'):format(now), 'WITHSCORES', 'LIMIT', '0', '${Zt}'\
)

local response = {}
for i = 1, #found, 2 do response[#response + 1] = ('=%.0f %s'):format(math.floor(found[i + 1] - now), found[i]) end
return response`;var pr={acquire:Nl,extend:Mo,release:Ct,force:Ml,query:ql,scan:We,join:Dl,"queue-acquire":Kl,"queue-release":fr,"shared-\
acquire":eu,"shared-extend":tu,"shared-release":Ho,"shared-query":jo},Ji={"flight-acquire":Bl,"flight-query":Wl,"flight-\
store":$o},hr={...pr,"quorum-acquire":Ql,"quorum-extend":Vl,"quorum-repair":Yl,"quorum-release":Uo,"quorum-query":Xl,...Ji,
"result-release":vt+Ct,"result-queue-release":vt+fr},bn=new Map(Object.entries(hr).map(([t,e])=>[e,t]));var kn=1e3,qy=3e4,nu=1e4,Fy=3,$y={message:"releases send no notifications, so each handover takes up to a second",hint:"\
Let scripts use PUBLISH (ACL: +publish &holdfast:*), or pass { wakeups: false } to the adapter"},Bo=class{transport;background;shared=new Map;misses=0;#e;#t=!1;constructor(e,n,r){
this.transport=e,this.background=n,this.#e=r}listen(e,n){let r=this.shared.get(e)??new Zi(this,e);return this.transport.
sharesProcess&&this.shared.set(e,r),r.add(n),r}report(e,n){n&&!this.#t&&this.#n(e,"subscribe to",n),this.#t=!!n}countMiss(e){
this.misses++,this.misses===Fy&&(ir(this.transport).server||this.#n(e,"receive",$y))}#n(e,n,r){let o=se(this.transport,r),
s=$(this,e.keys.name,`${n} notifications for lock`,o);ot({emit:this.#e,clock:this.background},e,{during:"acquire",error:s,
since:e.calledAt})}close(){for(let e of this.shared.values())e.close()}},Zi=class{name;isSubscribed=!1;#e;#t=new Set;#n;#r=!1;#o=-1/0;#s;constructor(e,n){
this.#e=e,this.name=n}get heartbeat(){return this.isSubscribed&&this.#e.transport.wakeups?.interval||kn}add(e){this.#t.add(
e)}delete(e){let{transport:n,background:r}=this.#e;!this.#t.delete(e)||this.#t.size||(!n.sharesProcess||!(this.#n||this.#r)?
this.close():this.#s??=r.timer(qy,()=>this.close()))}subscribe(e){this.#i(),!this.#n&&this.#e.background.monotonic()>=this.#o&&
this.#c(e)}resubscribe(e){let{transport:n,background:r}=this.#e,o=r.monotonic();this.isSubscribed&&this.#e.countMiss(e),
!(!this.isSubscribed||!n.sharesProcess||o<this.#o)&&(this.#o=o+nu,this.#a(!0),this.#c(e))}close(){this.#i(),this.#a(),this.#r=
!1,this.#t.size||this.#e.shared.delete(this.name)}#i(){this.#s?.cancel(),this.#s=void 0}#a(e){this.#n?.(e),this.#n=void 0,
this.isSubscribed=!1}#c(e){let n=this.#e,r=()=>{};this.#n=r;let o=s=>{s&&(n.misses=0);for(let i of this.#t)i(s)};n.transport.
wakeups?.listen(this.name,o,e.keys.lock).then(s=>{let i=dn(s);if(this.#n!==r)return i();this.#n=i,this.isSubscribed=!0,this.#r=
!1,n.report(e),o("")},s=>{this.#n===r&&(this.#a(),this.#r&&(this.#o=n.background.monotonic()+nu),this.#r=!0,n.report(e,s))})}};var yr=({caller:{keys:t,settings:e}})=>e.limit>1?Ue+t.lock:t.lock,Wo=class{address;channel;#e;#t=new Map;#n=new Map;constructor(e,n){
this.#e=e,this.address=n}expect(e){this.#e.shared.has(this.address)&&this.#r(e)}#r(e){this.#t.size||(this.channel=this.#e.
listen(this.address,this.#s)),this.#t.set(e.id,e)}add(e){let n=this.#n.get(yr(e))??this.#o(e);n.entries.add(e),this.#r(e),
this.channel.subscribe(e.caller),n.first===e&&(n.heartbeat?.cancel(),n.heartbeat=this.#e.background.timer(this.channel.heartbeat,
()=>{n.heartbeat=void 0,n.first.caller.wake()}))}#o(e){let n=new Set([e]),r={entries:n,first:e,rest:n.values()};return r.
rest.next(),this.#n.set(yr(e),r),r}isFirst(e){return this.#n.get(yr(e))?.first===e}firstExclusive(e){return this.#n.get(
e)?.first}remove(e){if(!this.#t.size||!this.#t.delete(e.id))return;this.#t.size||this.channel.delete(this.#s);let n=this.#n.
get(yr(e));if(!n?.entries.delete(e)||n.first!==e)return;let r=n.rest.next().value;if(!r){n.heartbeat?.cancel(),this.#n.delete(
yr(e));return}n.first=r,n.isBehindExpired=!e.wasNotified&&e.ahead>=zt,(e.wasGranted&&!e.wasNotified&&e.caller.settings.limit>
1||!n.heartbeat||!this.channel.isSubscribed)&&r.caller.wake()}onReleased(e){if(this.#n.size!==0)for(let n of[this.#n.get(
e),this.#n.get(Ue+e)])n?.isBehindExpired&&n.first.caller.wake()}wake(e){let n=this.#t.get(e);return n?.caller.wake(),n}#s=e=>{
let n=this.wake(e.split(" ")[0]);if(n&&(n.wasNotified=!0),!e)for(let{first:r}of this.#n.values())r.caller.wake()}};var Uy=1e3,Hy=10,Go=class{runner;#e;#t;#n=-1/0;constructor(e,n){this.runner=e,this.#e=n}get arePermitted(){return this.runner.
clock.monotonic()>=this.#n}bypassOrRethrow(e){if(!Hc(e))throw e;this.#n=this.runner.clock.monotonic()+Uy}localQueues(){if(this.#t)
return this.#t;let{clock:e,transport:n}=this.runner,r=new Wo(this.#e,`holdfast:${btoa(String.fromCharCode(...e.randomBytes(
15)))}`);return n.sharesProcess&&(this.#t=r),r}async release(e,n){let{keys:r,token:o,settings:s}=e.claim,{address:i=this.#t?.
address??F(o),purpose:a,copies:c}=e,{recordTtl:l}=s,u=e.keepFor?.()??0;if(ce(o)>1){let p={token:o,keepFor:u,recordTtl:l,
address:i,forced:a==="force"},{outcome:y}=await this.runner.release("shared-release",e,nn(r),p,n);return y==="freed"&&this.#t?.
onReleased(r.lock),cr(y,c)}let d=this.#t?.firstExclusive(r.lock),m={token:o,keepFor:u,recordTtl:l,address:i,nextToken:d?.
token,nextTtl:d?.caller.settings.ttl},f=await this.runner.release("queue-release",e,Rt(r),m,n);if(f.outcome==="freed"&&this.#t?.
onReleased(r.lock),d&&f.outcome==="granted"){this.#r(d,f,s.commandTimeout);for(let p=0;p<Hy;p++)await void 0}let h=f.outcome===
"unrecorded"&&!s.fence?"gone":f.outcome;return cr(h,c)}#r(e,n,r){this.runner.clock.monotonic()-n.mono<=r&&(e.grant=n),e.
wasNotified=!0,e.caller.wake()}};var ea=5e3,jy=80,Ko=15,By=.7,Wy=.25,Gy=1.5,Ky=1/4,Qy=1e3,Vy=1/12,Qo=class{next=0;#e;#t=0;#n;#r=jy;#o=0;#s;constructor(e){
this.#e=e,this.#n=e.began;let{limit:n}=e.settings;this.#s=n<1/0?Ko/n:Ko}after(e,n){let{fair:r}=this.#e.settings;this.#a(
e,n);let o=Math.max(this.#s,Math.min(Ko,this.#r/2)),s=e>0?By*e:Wy,i=r?s*this.#r:Ko+o*e,a=(n-this.#n)/4,c=r&&e?ea:this.#e.
pause(),l=Math.max(i,a,this.#i(n)),u=Math.min(l,c,this.next+kn);return this.next=Math.max(0,Math.ceil(2*u)||0),u}#i(e){let{
calledAt:n,settings:r}=this.#e,o=(this.#t+1)*this.#o,s=n+r.wait-e,i=Math.min(o,s);return Math.min(Ky*i,Qy)}#a(e,n){let r=this.#t-
e;if(this.#t=e,r<=0)return;let o=(n-this.#n)/r;this.#r=Math.max(this.#s,Math.min(o,Gy*this.#r)),this.#o=Math.min(o,this.#o+
Vy*o),this.#n=n}};var gr=class{caller;token;id;wasNotified=!1;wasGranted=!1;ahead=0;grant;needsMessageUntil=-1/0;schedule;constructor(e,n){
this.caller=e,this.token=n,this.id=F(n)}};var Yy=1e3,Xy=void 0,zy=Xt-kt+kn,Vo=class{#e;#t;#n=!1;#r=!1;#o;#s;constructor(e,n){this.#e=e,this.#t=n}get tag(){return this.#e.
settings.fair?":":void 0}get longestPause(){return this.#r?kn:1/0}get#i(){return!!this.#t.runner.transport.wakeups&&this.#e.
settings.fair!==!1}get#a(){let{fair:e,limit:n}=this.#e.settings;return e||n>1}attempt(e){let{claim:n,triesSetFirst:r,send:o}=e;
return!r||this.#a?this.#c(e):this.#t.runner.set(n,o).then(s=>s??this.#c(e))}leave(){let e=this.#o;if(e)return this.#o=void 0,
this.#s?.remove(e),this.#u(e)}get wantsToQueue(){let{waits:e,settings:n}=this.#e;return e?n.fair||this.#i||this.#n:!1}#c(e){
return this.wantsToQueue?this.#a?this.#l(e):this.#t.arePermitted?this.#l(e).catch(n=>(this.#t.bypassOrRethrow(n),this.poll(
e))):this.poll(e):this.poll(e)}async poll({claim:e,wantsTimeLeft:n,send:r}){let{settings:o,began:s}=this.#e,i=this.#a?await this.#d(
new gr(this.#e,e.token),Xy,r):await this.#t.runner.acquire(e,{fence:o.fence,wantsTimeLeft:n},r);return(i.outcome==="rela\
yed"||o.limit>1)&&!o.acceptsStarvation&&(this.#n=i.mono-s>=Yy),i.outcome==="spent"?{outcome:"spent"}:i.outcome==="grante\
d"?this.#y(i,this.#o&&this.#u(this.#o)):{outcome:"busy",left:i.left,owner:i.owner,neverExpires:n&&i.left<0}}async#l({claim:e,
send:n}){let r=this.#m(e.token);if(r.grant)return this.#h(r,r.grant);let o=this.#s?kt:Math.min(kt+(r.schedule?.next??0),
Xt),s=await this.#d(r,o,n);return s.outcome==="granted"?this.#h(r,s):s.outcome==="spent"?{outcome:"spent"}:this.#f(r,s)}#m(e){
return this.#o?.token===e?this.#o:(this.leave(),this.#s=this.#i?this.#t.localQueues():void 0,this.#o=new gr(this.#e,e),this.#s?.
expect(this.#o),this.#o)}#u(e){return this.#s?.address??e.id}#d(e,n,r){let{runner:o}=this.#t,{keys:s,settings:i,began:a}=this.#e,
c=i.limit>1,l=c?"shared-acquire":"queue-acquire",u=c?nn(s):Rt(s),d=()=>({token:e.token,ttl:i.ttl,recordTtl:i.recordTtl,address:this.#u(
e),entryTtl:n,waited:this.#r?Math.round(o.clock.monotonic()-a):void 0,fair:i.fair});return o.script(r,l,u,d)}#f(e,n){let{
clock:r}=this.#t.runner,{value:o}=n;o&&this.#s?.wake(F(Me(o))),this.#r=!0,e.ahead=n.waiters??0,this.#s?.add(e);let s=this.#p(
e,n,r.monotonic());return{outcome:"busy",owner:o?H(o):n.owner,left:-1,pause:s,neverExpires:n.left<0}}#p(e,{outcome:n,left:r},o){
let s=this.#s,i=e.ahead===0,a=i||!s||s.isFirst(e),l=(i||a&&n==="handed")&&r>=0?r+1:1/0,u=s?.channel.isSubscribed&&n!=="w\
atch";if(e.needsMessageUntil=u?o+l-1:-1/0,e.schedule??=new Qo(this.#e),a&&!u){let m=this.#e.settings.fair?zy:1/0;return Math.
min(e.schedule.after(e.ahead,o),l,m)}let d=Math.max(ea,s.channel.heartbeat);return Math.min(d,l)}#h(e,n){let r=this.#y(n,
void 0);return e.wasGranted=!0,!e.wasNotified&&n.mono<e.needsMessageUntil&&this.#s?.channel.resubscribe(this.#e),r}#y({outcome:e,
left:n,fence:r,mono:o,wall:s},i){let a=this.#e.settings.fence;if(a&&!r)throw ee([e]);let c=this.#r;return{outcome:"grant\
ed",left:n,fence:a?r:void 0,mono:o,wall:s,wasQueued:c,address:i}}};var Jy={replies:{...ge.query,counted:ge.query.outcomes}},Zy={replies:{outcomes:["held","free"],texts:{held:"value"}}},Yo=class{transport;runner;channels;#e;constructor(e,n,r,o){
this.transport=e,this.runner=new at(e,n,pr),this.channels=new Bo(e,r,o),this.#e=new Go(this.runner,this.channels)}get tag(){
return this.transport.wakeups&&this.#e.arePermitted?":":""}begin(e){return e.settings.steal?{attempt:n=>this.#o(n)}:new Vo(
e,this.#e)}async extend({claim:e,ttl:n,fence:r,onLate:o},s){let{keys:i,token:a}=e;if(ce(a)>1)return this.runner.script(s,
"shared-extend",[i.lock,Ue+i.lock],{token:a,ttl:n},{onLate:o});let c=(...u)=>this.runner.script(s,"extend",[i.lock,...u],
{token:a,ttl:n},{onLate:o});if(r)return c(i.record);let l=await c();return l.outcome==="held"?l:c(i.record).catch(()=>l)}join({
keys:e,token:n,settings:r},o,s){let{ttl:i,recordTtl:a}=r;return this.runner.script(s,"join",[e.lock,e.record],{token:n,ttl:i,
recordTtl:a,fence:o})}release(e,n){let{claim:r,address:o,wasQueued:s}=e;return ce(r.token)>1?this.#e.release(e,n):!(bc(r.
token)||o||s||r.settings.fair)||!this.#e.arePermitted?this.#t(e,n):this.#e.release(e,n).catch(a=>(Wc(a)||this.#e.bypassOrRethrow(
a),this.#t(e,n)))}async#t(e,n){let{transport:r}=this,{claim:o,copies:s}=e,{keys:i,token:a,settings:c}=o,l=e.keepFor?.()??
0;if(r.deleteIf&&!l&&!eg(e)){let m=f=>{let h=p=>r.deleteIf?.(i.lock,a,f,p);return s?s.trackDeleteIf(r,h):h()};try{if(await n(
m)===1)return"freed"}catch(f){let h=se(r,f);if(h.situation==="rate-limited")throw new A(h)}}let u={token:a,keepFor:l,recordTtl:c.
fence?c.recordTtl:void 0},{outcome:d}=await this.runner.release("release",e,[i.lock,i.record],u,n);return cr(d,s)}async query({
keys:e},n){let r=await this.#n(e,n);if(!ru(r))return ou(r);let o=await this.#n(e,n);return!ru(o)||o.fence===r.fence?ou(o):
{...o,holders:[["",o.left]]}}async#n(e,n){let r=()=>this.runner.script(n,"query",[e.lock,e.record],{wantsValue:!1}),o=()=>this.
runner.script(n,"query",Rt(e),{wantsValue:!1},Jy).catch(a=>(this.#e.bypassOrRethrow(a),r())),s=await(this.#e.arePermitted?
o():r());if(s.outcome!=="shared")return s;let i=await this.runner.list(n,"shared-query",nn(e),{});return{...s,holders:i.
map(tg)}}async force(e,n,r){return(await this.#r(e,n,r))?.outcome??"free"}async#r({keys:e,token:n,settings:r},o,s){let{lock:i,
record:a}=e,c=await this.runner.script(o,"query",[i,a],{wantsValue:!0},Zy);if(c.outcome==="free"||s&&c.value!==n&&!await s(
o))return;let{ttl:l,recordTtl:u}=r;return this.runner.script(o,"force",[i,a],{token:n,ttl:l,recordTtl:u,expected:c.value})}async#o({
claim:e,send:n}){let r=await this.#r(e,n);(!r||r.outcome==="gone")&&(r=await this.runner.acquire(e,{fence:!0,wantsTimeLeft:!1},
n));let{outcome:o,left:s,fence:i,owner:a,mono:c,wall:l}=r;return o==="spent"?{outcome:o}:o!=="granted"?{outcome:"busy",left:-1,
owner:a,pause:0}:{outcome:o,left:s,fence:e.settings.fence?i:void 0,mono:c,wall:l,wasQueued:!0}}scan(e,n){return this.runner.
scan(e,n)}close(){this.channels.close()}};function eg({claim:t,purpose:e,result:n}){return n||e==="overdue cleanup"?!0:e===
"cleanup"&&t.settings.fence}function tg(t){let[,e,n]=/^(\d+) (.+)$/s.exec(t)??[];if(!n)throw ee(t);return[n,Number(e)]}function ru({
holders:t}){return t?.length===0}function ou(t){return t.holders?{...t,holders:t.holders.filter(([e])=>!Xe(e))}:t}var uu=["skipIfHeld","ifAvailable"],su=1e4,ta={heldBy:"callback",extraOptions:uu},iu={heldBy:"lease"},au={heldBy:"lease",
expires:!0};function ng(t,e){let n=yn({},e,["prefix","clock","onEvent"]),{clock:r=wc,onEvent:o}=n,s=Xc(r);cu(t)&&bi(t);let i={
tokens:new Qr(r),clock:r,background:s,emit:o?dn(o):c=>nl(c,r),hasOnEvent:o!==void 0,waits:new gn,holds:new gn,cleanUps:new gn,
closeListeners:new Set,closing:void 0,isClosed:!1,waitsForCallbacks:!0},a=cu(t)?t.open(i):new Yo(Wr(t),r,s,i.emit);return du(
Object.assign(i,{store:a}),n)}function cu(t){return!!Object(t).majority}function lu(t,e,n){if(typeof e=="function"||typeof n==
"function")throw new E(`${t}() does not take a callback. Use request(name, options, callback), which also releases the l\
ock.`);io(t,e,uu,`${t==="acquire"?"Use tryAcquire(), which":"Remove it, because tryAcquire() always"} resolves to null i\
f the lock is held.`)}function rg(t){if(L("wait",t?.wait??0,0,1/0)!==0)throw new E('tryAcquire() makes a single attempt.\
 Remove "wait", or use acquire() to wait.')}async function og(t,e,n,r){let o=await na(t,e,n);if(!o)return n.skipIfHeld?void 0:
r(null);let s;try{s=await r(xt(o))}catch(a){throw await o.releaseQuietly(),xo(a,o.signal())}let i=await o.releaseQuietly();
if(i)throw Ao(i,s);return s}function na(t,e,n){if(Array.isArray(e))return new Io(t,e,n).run();let r=new it(t,e,n);return At(
r).then(o=>{if(o?.outcome==="granted")return le.granted(t,r,o)})}function du(t,e){let{prefix:n="lock:"}=e,{store:r}=t,o=co(
e,ta),s=co(e,iu);function i(f,h){if(t.isClosed)throw Se();let p=h.heldBy==="callback"?o:s;return f!==void 0&&(p=co(yn(e,
f,h.extraOptions),h)),r.check?.(p),p}function a(f){return i(f,f?.ttl===void 0?iu:au)}function c(){if(t.isClosed)throw Se();
return s}let l=f=>Ic(n,f);function u(f,{limit:h}){if(!Array.isArray(f))return l(f);let p=[...new Set(f)];if(p.length>su)
throw new E(`A call can lock at most ${su} names, but got ${p.length}. Lock them in smaller batches, or use one name for\
 all of them.`);let y=p.map(l),[g]=y;if(!g)throw new E("The array of lock names is empty. Pass at least one name.");if(y.
length===1)return g;if(h>1)throw new E('A multi-key lock does not support "limit" or mode: "shared".');if(!r.join)throw new E(
"A quorum does not support multi-key locks. Use a single server.");return y}async function d(f,h,p,y){if(typeof p!="func\
tion"&&S("callback",p,"a function"),y!==void 0)throw new E("Options go before the callback: request(name, options, callb\
ack).");let g=i(h,ta);g.ifAvailable&&!g.skipIfHeld&&Nc(p,'To skip the work instead, use "skipIfHeld".');let I=u(f,g);return await ye(
g.waitUntil,og(t,I,g,p))}let m={[Di]:()=>({context:t,settingsFor:i,keysFor:l}),request(f,h,p){return typeof h=="function"?
d(f,void 0,h,p):d(f,h,p)},async acquire(f,h,p){lu("acquire",h,p);let y=a(h),g=await na(t,u(f,y),y);return xt(g)},async tryAcquire(f,h,p){
lu("tryAcquire",h,p),rg(h);let y={...a(h),ifAvailable:!0},g=await na(t,u(f,y),y);return g?xt(g):null},query:async f=>Wi(
t,c(),l(f)),async*list(){yield*Tl(t,c(),n)},restore(f,h){let p=Object(f),y=i(yl(p,h,e),au),g=gl(p,{keys:l(p.name),settings:y});
return xt(new le(t,y,g))},async forceRelease(f,h,p){let y=Rl(f,h,p);return Sl(t,c(),l(f),y)},wrap(f,h){typeof f!="functi\
on"&&He("The first argument of wrap()",f,"a function");let{name:p,...y}=h??{};lr(h);let g=i(y,ta);return typeof p!="func\
tion"&&u(p,g),Ol(f,async function(...k){let I=typeof p=="function"?p(...k):p;return d(I,y,De=>{if(De)return Reflect.apply(
f,this,k)})})},withOptions:f=>du(t,yn(e,f)),async close(f){let h=wl(f);if(t.closing)return t.closing;let p=()=>{};return t.
closing=new Promise(y=>{p=y}),p(El(t,h,s.commandTimeout)),t.closing},...ko(()=>m.close())};return m}function O(t,e){return new w(t,{hint:e,definitive:!0})}function G(t,e){return new w(t,{hint:e,kind:"permanent"})}var Rn={
pattern:/spend(ing)? (cap|limit)/i,hint:"Raise the spending cap of this account"},Sn="Use a shorter lock name or a small\
er result";function mu(t){let{call:e,isOpen:n,createScript:r}=Object(t);return typeof e=="function"?'For an ioredis client, use ior\
edis() from "holdfast/ioredis".':typeof n=="boolean"?'For a node-redis client, use nodeRedis() from "holdfast/node-redis\
".':typeof r=="function"?'For an @upstash/redis client, use upstash() from "holdfast/upstash".':'Create the client first\
, and pass it instead of its URL or options. If it is a mock, use memory() from "holdfast/memory".'}var fu='the client h\
as a keyPrefix. Use a client without one and pass "prefix" to createLocks. Every key then contains that prefix, but not \
always at its start.';function wr(){return O("the client is not connected","Call connect(), or create a new client if th\
is one was closed")}function pu(){return O("the cluster is not connected yet","Await connect() or wait for the ready eve\
nt")}function ra(t){let{message:e}=Object(t);return/the client is closed/i.test(e)?wr():/in subscriber mode|SUBSCRIBE .* allowed in this context/.
test(e)?O("the client is in subscriber mode","Use a separate client for pub/sub"):t}function hu(t){let{message:e}=Object(
t);return/^(MOVED|ASK) /.test(e)?new w(`too many redirections: ${e}`,{hint:"Try again later"}):t}function _e(t){return t.options??{}}function Te(t){return"nodes"in t}function yu(t){return Te(t)?t.nodes("master"):[t]}function gu(t){
return Te(t)?!1:_e(t).autoResendUnfulfilledCommands!==!1}var we=5e3;function D(t,e=we){let n,r=new Promise((o,s)=>{let i=()=>s(new Error(`no response within ${e} ms`));n=ct(setTimeout(
()=>{n=ct(setTimeout(i))},e))});return Promise.race([t,r]).finally(()=>clearTimeout(n))}async function Xo(t,e){let n=new AbortController,
r=setTimeout(()=>n.abort(),Math.min(t,2**31-1));try{return await e(n.signal)}catch(o){throw n.signal.aborted?new w(`no r\
esponse within ${t} ms`,{kind:"unanswered"}):o}finally{clearTimeout(r)}}function ct(t){return t.unref?.(),t}function Tn(){
return sg().catch(()=>new Promise(t=>setTimeout(t)))}function sg(){return new Promise(t=>{let{port1:e,port2:n}=new MessageChannel;
e.addEventListener("message",()=>{e.close(),n.close(),t()}),e.start(),n.postMessage(void 0)})}function zo(t){let e=0,n,r=()=>{e=0,n?.uncork(),n=void 0};return()=>{e++,e===1&&Promise.resolve().then(r),e===2&&(n=t.stream,
n?.cork())}}var ig={lazyConnect:!0,retryStrategy:null,reconnectOnError:null,autoResubscribe:!1,enableOfflineQueue:!0,enableReadyCheck:!1,
enableAutoPipelining:!1,commandTimeout:void 0,socketTimeout:void 0,readOnly:!1,keyPrefix:"",himportFieldsets:void 0,disableClientInfo:!0,
maintNotifications:"disabled",failoverDetector:!1},ag={connectTimeout:1e3,sentinelCommandTimeout:1e3,sentinelRetryStrategy:null},
cg=2500;function oa(t,{onMessage:e,onEnded:n},r){let o=t.duplicate({...ig,...r}),s=()=>o.stream?.unref?.();o.on("connect",
s),o.on("error",n),o.on("end",()=>n(new Error("the connection was closed"))),e&&o.on("message",e);function i(){o.status!==
"end"&&o.disconnect()}let a=o.connect();return setTimeout(s),{connection:()=>o,opened:a,close:i}}function lg(t,e){let n=t.
connector?.sentinelIterator?.sentinels??t.options?.sentinels,r=!1,o=!1,s;function i(u){s??=u,r&&e.onEnded(u)}let a=oa(t,
{...e,onEnded:i},{...ag,sentinels:n});async function c(){try{if(await D(a.opened,cg),s)throw s;r=!0}catch(u){a.close();let d=!o&&
ug(t);if(!d)throw s??u;a=oa(t,e,d),await a.opened}}function l(){o=!0,a.close()}return{connection:()=>a.connection(),opened:c(),
close:l}}function ug({status:t,stream:e,options:n}){return t!=="ready"?void 0:{sentinels:null,host:e._host??e.remoteAddress,
port:e.remotePort,tls:e.encrypted?n?.tls:void 0}}function wu(t,e){let n=t;return n.options?.sentinels?lg(n,e):oa(n,e)}function Eu(t,e){
let n=t[Math.floor(Math.random()*t.length)];if(!n)throw new Error("the cluster client has not discovered any nodes yet");
let{connection:r,opened:o,close:s}=wu(n,e);return{opened:o,subscribe:i=>r().subscribe(i),unsubscribe:i=>r().unsubscribe(
i),close:s}}function bu(t,e){let{connection:n,opened:r,close:o}=wu(t,{onEnded:e}),s;function i(a){return s??=zo(n()),s(),
n().call(...a)}return{opened:r,send:i,close:o}}async function Jo(t,e,n){let r=e();t();try{return await n()}finally{r()&&t()}}var lt=class{#e;#t=0;#n=0;constructor(e){this.#e=
e}onCopy=()=>{this.#t++,!(this.#t===1&&this.#n===1)&&this.#e()};onRefusal(){this.#n=this.#t,this.#t=0}};function ku(t,e){
return{...e,eval:(n,r,o,s,i)=>e.eval(n,r,o,s,i&&t()?i:void 0)}}function _t(t,e,{definitions:n=1}={}){let r=[];for(let o=Object.
getPrototypeOf(t);o;o=Object.getPrototypeOf(o))Object.hasOwn(o,e)&&r.push(o[e]);return r.length===n&&r[0]===Object(t)[e]}var On=class{#e;#t=new WeakMap;constructor(e){this.#e=Symbol.for(`${e}.${v}`)}getOrCreate(e,n){let r=this.#t.get(e);if(r)
return r;let o=Object.getOwnPropertyDescriptor(e,this.#e)?.value;if(o?.owner===e)return o.state;let s=n();return this.#t.
set(e,s),this.#n({owner:e,state:s}),s}#n(e){try{Object.defineProperty(e.owner,this.#e,{value:e,configurable:!0})}catch{}}};var sa=new WeakMap,dg=new On("holdfast.droppedNodes");function Ru(t){return _t(t,"call")&&_t(t,"sendCommand",{definitions:2})}
function Er(t,e,n){return e?Jo(e,()=>Te(t)?pg(t):mg(t),n):n()}function mg(t){let{status:e,stream:n}=t,r=e==="ready"&&n?.
writable?{stream:n}:fg(t);return()=>!r.stream||r.stream!==t.stream}function fg(t){let e=sa.get(t);if(e)return e;let n={};
return sa.set(t,n),t.once("ready",()=>{sa.delete(t),n.stream=t.stream}),n}function pg(t){let e=t,n=dg.getOrCreate(e,()=>hg(
e)),r=()=>e.nodes("all").flatMap(({stream:i})=>i?[i]:[]),o=n.count,s=new Set(r());return()=>n.count!==o||s.size===0?!0:r().
some(i=>!s.has(i))}function hg(t){let e={count:0};return t.on("-node",()=>{e.count++}),e}var An="return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0";var yg=/^(ECONNRESET|EPIPE|UND_ERR_SOCKET|ConnectionClosed|ERR_(REDIS|POSTGRES)_CONNECTION_CLOSED|CONNECTION_CLOSED|PROTOCOL_CONNECTION_LOST|57P0[15]|ER_(CLIENT_INTERACTION_TIMEOUT|SERVER_SHUTDOWN))$/,
gg=[/^(Connection is closed|Socket closed unexpectedly|Disconnects client|Connection terminated unexpectedly)/,/^(connection \S+ to \S+ closed$|(Connection pool .* was cleared .*)?(read|write) E(CONNRESET|PIPE))/,
/^Received connection error `(Connection reset|Broken pipe|unexpected end of file|.*Fatal(Send|Receive)Error)/i,/^(D1_ERROR: )?(D1 DB reset because|Internal error .*D1 DB storage caused object to be reset|Cannot resolve D1 DB)/,
/^(D1_ERROR: )?Replica disconnected from primary/,/^(Connection reset by peer|Broken pipe) \(os error/],wg=/^(Network connection lost|fetch failed)/,
Eg=[91,134,189,10107,11600,11602,13435,13436];function ne(t,e=3){let{name:n,code:r,errno:o,message:s,sourceError:i,cause:a=i}=Object(
t);return[r,o].some(c=>typeof c=="string"&&yg.test(c))?!0:n==="MongoServerError"||n==="MongoWriteConcernError"?Eg.includes(
r):s==="client_idle_timeout"?!0:typeof s!="string"||/time(d )?out/i.test(s)?!1:n==="TypeError"?!sn(t):gg.some(c=>c.test(
s))?!0:a?e>0&&ne(a,e-1):wg.test(s)}var Le=class{#e;#t=new Map;begin(e){let n=this.#n(e)??this.#r(e);return n.count++,n}end(e){e.isOvertaken||(e.count--,e.count===
0&&this.#o(e))}onRelease(e){let n=this.#n(e);n&&(n.isOvertaken=!0,this.#o(n))}#n(e){return this.#e?.token===e?this.#e:this.#t.
size>0?this.#t.get(e):void 0}#r(e){let n={token:e,count:0,isOvertaken:!1};return this.#e?this.#t.set(e,n):this.#e=n,n}#o(e){
this.#e===e?this.#e=void 0:this.#t.delete(e.token)}},bg=[An,Ct,fr,Ho,Uo,$o];function xn(t){return bg.includes(t)||t.startsWith(
vt)}function Ge(){return new w("the request was not sent because its lock was released",{kind:"overtaken",definitive:!0,
retryAfter:1})}function aa(t,e){return!e?.isOvertaken||!ne(t)?t:new w("the request was not resent because its lock was r\
eleased",{kind:"overtaken"})}var Ou=Symbol.for("holdfast.refusedSelect"),Au=Symbol.for("holdfast.deniedSelect"),xu="Check the database number and tha\
t this user has +select, and then reconnect the client",ua=Symbol.for("holdfast.timedOutSelect");function Cu(t){let e=Object.
getPrototypeOf(t);if(!e?.select||Object.hasOwn(t,"select")||Te(t))return;let n=t.prevCondition??t.condition;function r(...o){
let s=this.status==="connect",i=o[0]===n?.select&&o[0]!==this.condition?.select;s||(n=this.condition);let a=e.select.apply(
this,o);return o.length>1?a:s||i?vu(this,a,o[0]):a}Reflect.defineProperty(t,"select",{value:r,configurable:!0,writable:!0})}
function vu(t,e,n){let{stream:r}=t,o=e.catch(s=>{if(/^(BUSY|LOADING)/.test(s.message))kg(t,s);else if(/^Command timed out/.
test(s.message))Rg(t,r,n);else throw s.name==="ReplyError"&&(t.stream[Au]=s.message),s;throw o.catch(()=>{}),s});return o}
function kg(t,e){t.stream[Ou]=e.message,t.disconnect(!0)}function Rg(t,e,n){e[ua]=Symbol(),t.stream===e&&e.writable?la(t):
n!==(_e(t).db??0)&&Sg(t)}function Sg(t){t.status==="ready"&&t.stream.writable?la(t):t.once("ready",()=>la(t))}function la(t){
t.stream[ua]=Symbol();let e=t.condition?.select,n=Object.getPrototypeOf(t).select.call(t,e);vu(t,n,e).catch(()=>{})}function ca(t){
let e=t?.[ua];return typeof e=="symbol"?e:void 0}function da(t){let e=t.stream?.[Ou];return typeof e=="string"?e:void 0}
function _u(t){let e=t.stream?.[Au];return typeof e=="string"?`the client could not select its database: ${e}`:void 0}function ma(t,e,n,r){
let o=n&&t.status==="ready"&&_u(t);if(o)return Promise.reject(O(o,xu));if(Pu(t)||n&&Su(t))return Tu(t,e,n,r);r&&Su(t)&&r();
let s=Er(t,r,()=>t.call(...e));return t.condition?.select||_e(t).db?Lu(t,s,()=>fa(t,e,n,r)):s}async function Lu(t,e,n){let{
stream:r}=t,o=ca(r),s=await e;if(da(t))throw new Error("Redis was too busy to select the client's database");let i=_u(t);
if(i)throw G(i,xu);return[ca(r),ca(t.stream)].some(c=>c&&c!==o)?n():s}function fa(t,e,n,r){if(n?.isOvertaken)return Promise.
reject(Ge());let o=Er(t,r,()=>t.call(...e));return Lu(t,o,()=>fa(t,e,n,r))}function Pu({condition:t,prevCondition:e}){return typeof e?.
select=="number"&&e.select!==t?.select}function Su(t){return t.options?.enableAutoPipelining?Pu({prevCondition:t.prevCondition,
condition:{select:_e(t).db}}):!1}async function Tu(t,e,n,r){return await t.call("eval","return 1","0"),fa(t,e,n,r)}var Zo=new Map,es=t=>Zo.get(t);function ts(t){Zo.has(t)||(Zo.set(t,void 0),Tg(t).then(e=>Zo.set(t,e),()=>{}))}async function Tg(t){
let e=await crypto.subtle.digest("SHA-1",new TextEncoder().encode(t));return Array.from(new Uint8Array(e),n=>n.toString(
16).padStart(2,"0")).join("")}function ns(t){return/^(ERR )?NOSCRIPT/.test(Object(t).message)}var Nu=new WeakMap;function Lt(t,e,n=new Le){let r=Nu.get(t)??new Set;Nu.set(t,r);function o(s){r.has(s)&&ts(s),r.add(s)}
return{async set(s,i,{px:a},c){let l=n.begin(i);try{return await e(["SET",s,i,"NX","PX",String(a)],s,c,l)}catch(u){throw aa(
ra(u),l)}finally{n.end(l)}},async eval(s,i,a,c,l){let u=a[0]??"",d;xn(s)?n.onRelease(u):d=n.begin(u);let m=[String(i.length),
...i,...a],f=l&&new lt(l);try{let h=r.has(s)&&es(s);try{if(h)return await e(["EVALSHA",h,...m],i[0],c,d,f?.onCopy)}catch(p){
if(!ns(p))throw p;r.delete(s),f?.onRefusal()}if(d?.isOvertaken)throw Ge();return o(s),await e(["EVAL",s,...m],i[0],c,d,f?.
onCopy)}catch(h){throw aa(ra(h),d)}finally{d&&n.end(d)}}}}function Iu(t){return t.length?t:[Lt({},()=>Promise.reject(pu()))]}var Og=1e3,Du=new WeakMap,os=class t{#e;#t=new Set;#n;#r;#o;#s;#i=0;static of(e,n){let r=Du.get(e)??new t(n);return Du.set(
e,r),r}constructor(e){this.#e=e}transport(e){let n=new Le,r=Lt(this,(o,s,i,a,c)=>this.#c(()=>e(o,s,i,a,c),a,i),n);return{
set:r.set,eval:(o,s,i,a,c)=>this.#a(o)?(this.#i++,n.onRelease(i[0]??""),e(["EVAL",o,`${s.length}`,...s,...i],s[0],a,void 0,
c)):r.eval(o,s,i,a,c)}}explainTimeoutsOf(e){Object.defineProperty(e,"advice",{configurable:!0,get:()=>this.#o&&this.#e.isConnecting()?
Ag(this.#o):void 0,set(n){Object.defineProperty(this,"advice",{value:n,configurable:!0,enumerable:!0,writable:!0})}})}#a(e){
return this.#e.isConnecting()&&xn(e)&&this.#i<Og}#c(e,n,r=we){if(!this.#e.isConnecting())return this.#i=0,this.#s?this.#m(
e()):e();let o=Math.min(r,this.#e.commandTimeout||1/0);return new Promise((s,i)=>{let c={requests:n,send:e,resolve:s,reject:i,
timer:ct(setTimeout(()=>this.#f(c).reject(this.#l()),o))};this.#t.add(c),this.#n?this.#u():this.#p()})}#l(){return this.#o?
rs(this.#o):this.#s?rs(this.#s,oe(this.#s).hint):rs(void 0)}#m(e){return e.then(()=>{this.#s=void 0},n=>{_(n).includes("\
READONLY")&&(this.#s=n)}),e}#u(){this.#r??=this.#e.watch(this.#p,this.#g)}#d(){this.#r?.(),this.#r=void 0}#f(e){return this.#t.
delete(e),clearTimeout(e.timer),e}#p=()=>{this.#d(),this.#n=void 0;for(let e of this.#t){if(e.requests?.isOvertaken){this.#f(
e).reject(Ge());continue}let n=this.#h(e);if(this.#m(n).then(e.resolve,e.reject),this.#e.isConnecting()){this.#y(e,n);return}}
this.#o=void 0};async#h(e){return this.#f(e),e.send()}async#y(e,n){this.#n=e,this.#u();let r=()=>this.#n===e;await n.catch(
o=>{r()&&this.#g(o)}),r()&&this.#p()}#g=e=>{this.#o=e??this.#o,this.#e.failsWholeQueue?.(e)&&this.#w(rs(e));let{kind:n,retryable:r,
text:o,hint:s}=oe(e);if(r&&n!=="configuration")return;let i=r?e:G(o,s);this.#n?.reject(i),this.#w(i),this.#d()};#w(e){for(let n of this.#t)
this.#f(n).reject(e)}};function Ag(t){return`The client is not connected: ${Qt(_(t))}. ${cn}`}function rs(t,e=cn){let n=`\
the client is not connected${t?`: ${_(t)}`:""}`;return new w(n,{definitive:!0,retryAfter:1,hint:e})}var Mu=500,qu=["PUBLISH","holdfast:replicas",""],Fu="a proxy sends WAIT over a different connection than the write, so i\
t confirms nothing",ss='Connect directly to a single primary or through Sentinel, or remove "replicas"',$u='Check that a\
ll replicas are connected and keeping up, including the old primary after a failover. Keep "replicas" at your number of \
replicas, because a lower one can admit a second holder';function pa(t){return Array.isArray(t)?Object.fromEntries(t.flatMap(
(e,n)=>n%2?[]:[[e,t[n+1]]])):Object(t)}async function Uu(t){try{let[e,n]=await Promise.all([t(["HELLO"]),t(["HELLO"])]),
{id:r,mode:o,role:s}=pa(e);if(o!=="standalone")throw O(`"replicas" does not support a server in ${o} mode`,ss);if(r===void 0||
r!==pa(n).id)throw O(Fu,ss);if(s!=="master")throw new Error("READONLY this server is a replica");return await Promise.all(
[t(qu),t(["WAIT","0","1"])]),r}catch(e){let{message:n}=Object(e);throw/^(NOPERM|ERR (?!max |.*(replica|slave) instance))/.
test(n)?O(`"replicas" needs HELLO, PUBLISH and WAIT, but the server responded: ${n}`,`Grant this user +wait +publish &ho\
ldfast:*. ${ss}`):e}}async function is(t,e,n){let r=[t(qu),t(["WAIT",`${n}`,`${Mu}`]),t(["HELLO"])],[,o,s]=await Promise.
all(r).catch(i=>Promise.reject(as(i)));if(pa(s).id!==e)throw G(Fu,ss);return Number(o)}function as(t){return new w("the \
replicas could not confirm the request",{cause:t,hint:$u})}function Hu(t,e,n=$u){let r=`only ${t} of ${e} required repli\
cas confirmed the request within ${Mu} ms`;return new w(r,{hint:n})}var ha="holdfast.replicas",xg=`A replica is not connected, or was counted twice when it reconnected. Restore it, or if i\
t is gone for good or all your replicas are online, run DEL ${ha} on the current primary`,Cg="A replica is loading its d\
ata, lagging or unreachable, or is listed twice because it reconnected. Run holdfast doctor",ju='set "replicas" to your \
number of replicas',vg=`local info = redis.call('INFO', 'replication')
local _, listed = info:gsub('state=online', '')
-- A replica whose machine has rebooted is listed twice, until its silent connection ends, so do not store that one.
-- It is still required while it is listed, because it may be another replica behind the same proxy.
local online = listed
for replica, lag, rest in info:gmatch('(ip=%S-,state=online)%S-lag=(%d+)()') do
  if tonumber(lag) > 1 and info:find(replica, rest, true) then online = online - 1 end
end
local id, connected = info:match('master_replid:(%w+)'), info:match('connected_slaves:(%d+)')
if not (id and connected) then return redis.error_reply('ERR INFO does not list them') end
local most, lastRun, lastId = (redis.call('GET', KEYS[1]) or ''):match('^(%d+) (%w+) (%w+)$')
most = tonumber(most or 0)
if id == lastId and online <= most then return { math.max(most, listed), id, connected } end
local run = redis.call('INFO', 'server'):match('run_id:(%w+)')
if id ~= lastId then
  local hasPreviousId = not info:find('second_repl_offset:-1', 1, true)
  -- Redis 6.2 lacks this field, but there only a former replica has a previous ID.
  local received = redis.call('INFO', 'stats'):match('total_net_repl_input_bytes:(%d+)')
  local wasReplica = received ~= '0' and (received or hasPreviousId)
  if wasReplica and (run ~= lastRun or hasPreviousId) then most = 0 end
end
most = math.max(most, online)
-- A full server allows SET only after another write.
redis.call('DEL', KEYS[1])
redis.call('SET', KEYS[1], most .. ' ' .. run .. ' ' .. id)
return { math.max(most, listed), id, connected }`;var _g=/NOPERM|ACL failure|user executing the script/i,Lg=/unknown .*command|not allowed from script|INFO does not list/i;
async function Pg(t){let e=await t(["EVAL",vg,"1",ha]).catch(i=>{let{message:a}=Object(i),c=`could not count the replica\
s: ${a}`;throw _g.test(a)?G(c,`Grant this user +info ~${ha}, or ${ju}`):Lg.test(a)?G(c,`This server cannot support "all"\
, so ${ju}`):as(i)}),[n,r,o]=e,s=Number(n);return{requiredForAll:s,replicationId:`${r}`,hint:Number(o)<s?xg:Cg}}async function Bu(t,e,n){
let r=u=>Promise.all([Pg(t),is(t,e,u)]),[{requiredForAll:o,replicationId:s,hint:i},a]=await r(n);if(o<=Math.max(n,a))return{
confirmed:a,requiredForAll:o,hint:i};let[c,l]=await r(o);if(c.replicationId!==s)throw as(new Error("the server changed i\
ts role"));return{confirmed:l,requiredForAll:o,hint:c.hint}}async function Wu(t){let e=await t.send(["CLIENT","INFO"]).catch(Ku),n=/ db=(\d+)/.exec(`${e}`)?.[1],r=Number(t.configuredDatabase??
0),o=Number(n??t.getRecordedDatabase?.()??r);return{index:o,isConfigured:o===r,isConfirmed:n!==void 0}}async function Gu(t,e){
if(e.isConfigured)return;let n=t(["SELECT",`${e.index}`]);await(e.isConfirmed?n:n.catch(Ku))}function Ku(t){if(!/^(ERR|NOPERM)/.
test(Object(t).message))throw t}var Ng=3e4,cs=class{#e;#t=[];#n=!1;#r;#o;#s;#i=0;#a;constructor(e){this.#e=e}send(e,n,{needsConfirmation:r=()=>n!==0,onCopy:o}={}){
return new Promise((s,i)=>{this.#t.push({args:e,replicas:n,needsConfirmation:r,onCopy:o,resolve:s,reject:i}),this.#n||this.#c()})}async#c(){
for(this.#n=!0,clearTimeout(this.#a);this.#t.length;){let e=this.#t.splice(0);try{if(this.#e.isClosed())throw wr();await D(
this.#l(this.#r??await this.#u(),e))||this.#d()}catch(n){this.#d();for(let{reject:r}of e)r(n)}}this.#n=!1,this.#r&&(this.#a=
ct(setTimeout(this.#d,Ng)))}async#l(e,n){for(let{onCopy:c}of n)c?.();let r=n.map(({args:c})=>e.send(c)),o=this.#m(e.send,
n),s=!1,i=n.map(async({replicas:c,needsConfirmation:l,resolve:u,reject:d},m)=>{try{let f=await r[m];l(f)&&Ig(c,await o),
u(f)}catch(f){s||=/^READONLY/.test(Object(f).message),d(f)}}),[a]=await Promise.all([o.catch(()=>{}),...i]);return!s&&!!a&&
a.confirmed>=Qu(n,a.requiredForAll)}async#m(e,n){let r=Qu(n,this.#i);if(!n.some(({replicas:s})=>s==="all"))return{confirmed:r&&
await is(e,this.#o,r),requiredForAll:0};let o=await Bu(e,this.#o,r);return this.#i=o.requiredForAll,o}async#u(){let e,n=this.#e.
connect(r=>{e??=r,this.#r===n&&this.#d()});return this.#r=n,this.#e.client.on?.("end",this.#d),await D(n.opened).catch(r=>Promise.
reject(e??r)),this.#s??=await D(Wu(this.#e)),await D(Gu(n.send,this.#s)),this.#o=await D(Uu(n.send)),n}#d=()=>{let e=this.#r;
this.#r=void 0,this.#i=0,clearTimeout(this.#a),this.#e.client.off?.("end",this.#d),e?.close()}};function Qu(t,e){return t.
reduce((n,{replicas:r})=>Math.max(n,r==="all"?e:r),0)}function Ig(t,{confirmed:e,requiredForAll:n,hint:r}){let o=t==="al\
l"?n:t;if(!(e>=o))throw Hu(e,o,t==="all"?r:void 0)}var Vu=new WeakMap,Dg={release:"never","shared-release":"never","queue-release":"if-granted","result-release":"always","\
result-queue-release":"always","flight-store":"always","quorum-release":"always","quorum-query":"always",query:"read","s\
hared-query":"read",scan:"read"};function Yu(t,e,{isSupported:n,advice:r}){if(e!=="all"&&(!Number.isSafeInteger(e)||e<0))
throw new TypeError(`${t}(): "replicas" must be a whole number (your number of replicas) or "all".`);if(e&&!n)throw new TypeError(
`${t}(): "replicas" needs a dedicated connection to a single primary. ${r}.`)}function Xu(t,e,n){let r=Vu.get(n.client)??
new cs(n);Vu.set(n.client,r);let o=new Le,s=(u,d)=>Lt(r,(m,f,h,p,y)=>r.send(m,u,{needsConfirmation:d,onCopy:y}),o),i=s(e),
a=s(0),c=s(e,u=>mn(Number(u)));function l(u,d){let m=u===An?"never":Dg[bn.get(u)];return m==="if-granted"?W("queue-relea\
se",d).nextToken?c:a:m==="never"?a:m==="read"?t:i}return{set:i.set,eval:(u,d,m,...f)=>l(u,m).eval(u,d,m,...f)}}async function zu(t,e){try{return await(t.options?.enableAutoPipelining?Mg(t,e):t.call(...e))}catch(n){throw/\bREADONLY\b/.
test(Object(n).message)&&t.refreshSlotsCache?.(),n}}async function Mg(t,e){let n=t.pipeline();n.call(...e);let r=await n.
exec(),[o,s]=r?.[0]??[new Error("the cluster did not respond")];if(o)throw hu(o);return s}var qg={SET:"set",EVAL:"eval",EVALSHA:"evalsha"};function br(t){let e=zo(t),n=(r,o,s,i,a)=>{if(t.status==="end")return Promise.
reject(wr());r[0]=qg[r[0]],e();let c=r;return Te(t)?Er(t,a,()=>zu(t,c)):ma(t,c,i,a)};return ya(t).transport(n)}function Ju(t,e){
return Xu(br(t),e,{client:t,isClosed:()=>t.status==="end",send:n=>ma(t,n),configuredDatabase:_e(t).db,getRecordedDatabase:()=>t.
condition?.select,connect:n=>bu(t,n)})}function ya(t){return os.of(t,{isConnecting:()=>!!t.status&&t.status!=="ready"&&t.
status!=="end",commandTimeout:_e(t).commandTimeout,failsWholeQueue:e=>Object(e).name==="MaxRetriesPerRequestError",watch(e,n){
let r=()=>n(da(t)??t.stream?.errored);return t.on?.("ready",e),t.on?.("close",r),()=>{t.off?.("ready",e),t.off?.("close",
r)}}})}function Fg(t){return"slots"in t}function Zu(t){let{host:e,port:n}=_e(t);return`${e}:${n}`}function $g(t){let e=t.status===
"ready"?t.nodes("master").map(Zu):[],n=new Map(e.map(r=>[r,{address:r}]));return t.slots.forEach(([r],o)=>{n.set(r,{address:r,
slot:o})}),[...n.values()]}async function Ug(t,{address:e,slot:n}){let r=i=>t.nodes("master").find(a=>Zu(a)===i);r(e)||await new Promise(
i=>t.refreshSlotsCache(i));let o=n===void 0?void 0:t.slots[n]?.[0],s=r(e)??r(o);if(!s)throw new Error(`the cluster clien\
t has no connection to ${e}`);return s}function Hg(t,e){let n;return Lt(t,async r=>{let o=n??await Ug(t,e),s=await o.call(
...r);return n=o,s})}function ed(t){return t.status==="end"||!Fg(t)?t.nodes("master").map(br):$g(t).map(e=>Hg(t,e))}var td=new WeakMap;function ls(t,e,n){let r=td.get(t)??jg(e,n);return td.set(t,r),r}function jg(t,{isRefusal:e,hintFor:n}){
let r=new Map,o,s,i=0,a;async function c(){s=void 0;let p=g=>l(y,g),y={subscriber:void 0,isOpen:!1,onEnded:p};o=y;try{if(y.
subscriber=t({onMessage:d,onEnded:p}),await D(y.subscriber.opened),o!==y)return;y.isOpen=!0;for(let g of r.keys())u(y,g)}catch(g){
p(g)}}function l(p,y){if(o!==p||(a=y??a,m(),!r.size))return;for(let k of r.values())e(ga(y))&&k.confirmation.settle(y),k.
confirmation.settled&&(k.confirmation=nd());let g=Math.min(50*2**i,2e3)*(1-Math.random()/2);i++,s=ct(setTimeout(c,g))}async function u(p,y){
let g=r.get(y);try{if(await D(p.subscriber.subscribe(y)),p!==o)return;i=0,a=void 0,g.confirmation.settle()}catch(k){p.onEnded(
k)}}function d(p,y){let{listeners:g}=r.get(p)??{};for(let k of[...g??[]])g?.has(k)&&k(y)}function m(){clearTimeout(s),s=
void 0;let{subscriber:p}=o??{};o=void 0,p?.close()}function f(p,y){r.get(p)===y&&(r.delete(p),r.size?o?.isOpen&&o.subscriber.
unsubscribe(p).catch(()=>{}):m())}function h(p){let y={listeners:new Set,confirmation:nd()};return r.set(p,y),o?.isOpen?
u(o,p):!o&&!s&&(i=0,a=void 0,c()),y}return{async listen(p,y){let g=r.get(p)??h(p),k=de=>y(de);g.listeners.add(k);let I=()=>{
g.listeners.delete(k)&&!g.listeners.size&&f(p,g)};try{await D(g.confirmation.promise)}catch(de){I();let Y=(e(ga(de))?[de]:
[de,a]).map(ga).filter(Boolean).join(", ").replace(/\.$/,""),Bt=`${Y}: pub/sub is unavailable, so waiters fall back to p\
olling`;throw new w(Bt,{hint:n(Y)})}let De=o;return de=>{I(),de&&De===o&&De?.onEnded(void 0)}}}}function ga(t){let{message:e,
code:n}=Object(t);return`${e||n||""}`}function nd(){let t=()=>{},e=new Promise((r,o)=>{t=s=>s===void 0?r():o(s)});e.catch(
()=>{});let n={settled:!1,promise:e,settle(r){n.settled=!0,t(r)}};return n}var Bg=[[/^(NOAUTH|WRONGPASS)/,"Pub/sub needs a new connection, but Redis no longer accepts this client's password. Recr\
eate the client with the new password"],[/^NOPERM/,"Grant this user the ACL permissions +publish +subscribe +unsubscribe\
 &holdfast:*"],[/max .*(clients|connections)/,"Close some connections or raise maxclients"],[/(unknown|unsupported) command/i,
"This server or proxy does not support SUBSCRIBE. Pass { wakeups: false } to the adapter"],[/closed/i,"If a proxy does n\
ot support SUBSCRIBE, pass { wakeups: false } to the adapter. Otherwise check maxclients"],[/$/,"Check that Redis accept\
s another connection from this host (maxclients, URL, firewall)"]];function rd(t,e){return ls(t,e,{isRefusal:n=>/^([A-Z]+|unsupported command) /.
test(n),hintFor:n=>Bg.find(([r])=>r.test(n))?.[1]})}function us(t){return{...t,deleteIf:async(e,n,r,o)=>Number(await t.eval(An,[e],[n],r,o))}}function Ee(t,e,n){let r=`Valid options: ${Object.keys(n).join(", ")}.`;if(!["object","undefined","number"].includes(typeof e))
throw new TypeError(`${t}() does not accept a ${typeof e} as its options. ${r}`);for(let[o,s]of Object.entries(e??{}))if(!(s===
void 0||Object.hasOwn(n,o)))throw new TypeError(`${t}() does not accept the option "${o}". ${r} Pass lock options such a\
s "prefix" and "ttl" to createLocks(), and a client's options to that client.`)}var od=3,Wg=32,sd=64,wa=class{minimum;#e;#t;#n=sd;#r=0;constructor(e){this.minimum=Math.max(od,e??0),this.#e=e?0:Wg,this.#t=
this.minimum}get resendsLeft(){return this.#t}get isServerDown(){return this.#t===0}onCommandStarted(){this.isServerDown||
this.#o(),this.#r++}onCommandsEnded(e){this.#r-=e}onResponse(){this.#s(this.minimum),this.#n=Math.min(this.#n+1,sd)}onResend(){
this.#t--}#o(){let e=Math.min(this.#r,this.#e),n=this.minimum+this.#r+e;this.#s(Math.min(n,this.#t+od));let r=Math.min(Math.
max(0,n-this.#t),this.#n);this.#n-=r,this.#t+=r}#s(e){this.#t=Math.max(this.#t,e)}},Ke=class{#e;#t;#n;constructor({connections:e,
shouldResend:n}){this.#e=!!e,this.#t=n,this.#n=new wa(e)}async send(e,n=we,r=1){let o=this.#n;for(let c=0;c<r;c++)o.onCommandStarted();
let s=this.#e?o.minimum:o.resendsLeft,i=performance.now()+n,a;try{for(let c=0;;c++)try{let l=await e();return o.onResponse(),
l}catch(l){if(a??=l,c>=s||!this.#r(l,i))throw a;o.onResend()}}finally{o.onCommandsEnded(r)}}#r(e,n){return this.#n.isServerDown||
performance.now()>n?!1:this.#t(e)}};function Cn(t,e){let n=new Ke(e);return{...t,holdfastVersion:v,set:(r,o,s,i)=>n.send(
()=>t.set(r,o,s,i),i),eval:(r,o,s,i,a)=>n.send(()=>t.eval(r,o,s,i,a),i)}}function Fv(t,e={}){let{wakeups:n=!0,replicas:r=0}=e;Gg(t,e),Cu(t);let o=r?Ju(t,r):br(t),s=ku(()=>Ru(t),o),i=us(Cn(s,{connections:1,
shouldResend:ne}));return i.sharesProcess=!0,ya(t).explainTimeoutsOf(i),!r&&gu(t)&&(i.connection="single"),Te(t)&&(i.nodes=
()=>Iu(ed(t))),n&&t.duplicate&&(i.wakeups=rd(t,a=>Eu(yu(t),a))),i}function Gg(t,e){if(typeof t?.call!="function")throw new TypeError(
`ioredis() expects an ioredis Redis or Cluster client. ${mu(t)}`);if(Ee("ioredis",e,{wakeups:!0,replicas:!0}),t.options?.
keyPrefix)throw new TypeError(`ioredis(): ${fu}`);let{replicas:n=0}=e;Yu("ioredis",n,{isSupported:!Te(t)&&!!t.duplicate,
advice:"Use a Redis client, not a Cluster"})}var $v=Object.freeze({socketTimeout:1e4,reconnectOnError:({message:t})=>t.includes(
"READONLY"),keepAlive:3e4,retryStrategy(t){return this?.protocol!==void 0&&this.maxRetriesPerRequest===20&&(this.maxRetriesPerRequest=
90),Math.min(t*50,800)+Math.random()*200},sentinelCommandTimeout:5e3});var ds=()=>Math.random().toString(36).slice(2,10);function ms(){return"cache"in(globalThis.Request?.prototype??{})?{cache:"\
no-store"}:{}}var id=()=>({"accept-language":`x-${ds()}`}),kr=t=>`${t} /* ${ds()} */`;var fs=()=>!!globalThis.Deno;function vn(){let{Bun:t,document:e,importScripts:n,WebSocketPair:r,EdgeRuntime:o,process:s}=globalThis;
return fs()||e||n?!1:t?!/^(0|1\.[0-3])\./.test(t.version??"0."):!!(r||o||s?.versions?.node)}function ad(t,e){return(n,r,o,s,i)=>{let a=i&&vn()&&Kg(t)&&Qg(t);return a?Jo(i,()=>Vg(a),()=>e(n,r,o).catch(c=>{throw i(),
c})):e(n,r,o)}}function Kg(t){let e=Object.getOwnPropertyDescriptor(t,"eval")?.value;return!e||Object.getPrototypeOf(t)===
Object.prototype?!1:e!==Object(t).eval||e.name==="eval"}function Qg(t){let e=t.client;if(!e||!_t(e,"request"))return;let{
retry:n}=e;return typeof n?.backoff=="function"&&!Object.isFrozen(n)?n:void 0}function Vg(t){t.backoff.resends===void 0&&
(t.backoff=Yg(t.backoff));let{backoff:e}=t,n=e.resends;return()=>e.resends!==n}function Yg(t){function e(n){return e.resends++,
t(n)}return e.resends=0,e}var Xg=/^http:\/\/(localhost|127\.[\d.]+|\[::1\])([:/]|$)/,zg="local",cd='Check that "holdfast dev" is running and the U\
RL is correct';function Ea(t){return Xg.test(t)}function ld({url:t,token:e}){return e?.trim()===zg&&Ea(String(t).trim())}function Pt(t){return _i(t)||/^(Upstash|FailureError$)/.test(Object(t).name)||or(t)?!1:oe(t).kind==="unknown"}function ud(t){
function e(n){if(!Pt(n))throw n;let{hint:r=cd,definitive:o}=nt(n);throw new w(_(n),{hint:r,definitive:o})}return{...t,set:(...n)=>t.
set(...n).catch(e),eval:(...n)=>t.eval(...n).catch(e)}}var dd="#!lua flags=allow-key-locking",ba={before:`
local nonce = table.remove(ARGV) local reply = (function() `,after:`
end)()
if type(reply) ~= 'table' or reply.ok then return {nonce, 0, reply} end
if reply.err then return reply end
local response = {nonce, 1}
for index, item in ipairs(reply) do response[index + 2] = item end
return response`},md="return redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) and 1 or 0";var Jg=/shebang|unexpected symbol near '#'/i;function ps(t){let e=!0;return async(n,r,o,s,i,a)=>{if(!(e&&r.length>0&&!n.
startsWith("#!")))return t(n,r,o,s,i,a);let l=i&&new lt(i);try{let d=n.startsWith(`
`)?"":`
`;return await t(dd+d+n,r,o,s,l?.onCopy,a)}catch(d){if(!Jg.test(d.message))throw d;l?.onRefusal()}let u=await t(n,r,o,s,
l?.onCopy,a);return e=!1,u}}var Zg=["sendCommand","customCommand","send"];function fd(t){let e=t;return typeof e?.set!="function"?!1:typeof e.eval==
"function"||!("url"in e)}function pd(t){ew(t);let n=tw(ps(ad(t,(o,s,i)=>t.eval(o,s,i).then(void 0,a=>rw(a,i))))),r=us({set:async(o,s,{
px:i})=>await n(md,[o],[s,`${i}`])===1?"OK":null,eval:n,pipelines:t.enableAutoPipelining===!0});return Cn(r,{shouldResend:Pt})}
function ew(t){if(typeof t.eval!="function")throw new TypeError('upstash(): this client has no eval(). If it is a mock, \
use memory() from "holdfast/memory".');if(Zg.some(e=>e in t))throw new TypeError("upstash() expects { url, token } or an\
 @upstash/redis client.")}function tw(t){return async(e,n,r,...o)=>{let s=`nonce-${ds()}`,i=await t(ba.before+e+ba.after,
n,[...r,s],...o),[a,c,...l]=Array.isArray(i)?i:[],u=c?l:l[0]??null;if(a===s)return u;throw new w("the client returned a \
response that does not belong to this command",{hint:"Upgrade @upstash/redis to 1.41.1 or later, and check that its sign\
al has not been aborted"})}}var nw=5e4;function rw(t,e){let{message:n}=Object(t);throw/\.map is not a function/.test(n)?
new w("the response had an error instead of results, as it does under a rate limit",{kind:"rate-limited",hint:"Send fewe\
r requests. To see the error, use upstash({ url, token }) instead of the client"}):/^(Command failed: )?ERR max (request|response) size/.
test(n)&&e.join("").length<nw?new w("the client sent this command in a batch that exceeded the size limit",{hint:"Give t\
he locks their own client, or use upstash({ url, token })"}):t}function wd(t){if(!t)throw new TypeError("upstash.fromEnv(): pass a Worker's env or the environment variables of the Nod\
e.js process.");return{url:hd(t,"UPSTASH_REDIS_REST_URL","KV_REST_API_URL"),token:hd(t,"UPSTASH_REDIS_REST_TOKEN","KV_RE\
ST_API_TOKEN")}}function hd(t,e,n){let r=yd(gd(t,e))||yd(gd(t,n));if(r)return r;throw new TypeError(`upstash.fromEnv(): \
neither ${e} nor ${n} is set. Set one of them. If the project has a cloudflare.config.ts, also declare it there.`)}function yd(t){
return typeof t=="string"?t.trim():t}function gd(t,e){if(ow(t))return t.get(e);try{return t[e]}catch(n){if(e in t||/^(NotCapable|PermissionDenied)$/.
test(Object(n).name))throw n;return}}function ow(t){try{return typeof t.get=="function"}catch{return!1}}function hs(t){let e=oe(t);return e.refused?new A({...e,refused:!1}):t}var sw=1e3,iw=100,ka=class{#e=new Set;#t="untried";get support(){return this.#t}findHash(e){return this.#t!=="refused"&&
this.#e.has(e)?es(e):void 0}onSourceRun(e){this.#e.add(e)}forgetScripts(){this.#e.clear()}setSupport(e){this.#t!=="refus\
ed"&&(this.#t=e)}},ys=new Map;function aw(t){let e=ys.get(t);if(e)return e;ys.size>=iw&&ys.clear();let n=new ka;return ys.
set(t,n),n}function Ed(t,e){let n=aw(t);return async(r,o,s,i,a,c)=>{let l=(h,p)=>e([h,p,`${o.length}`,...o,...s],{timeout:i,
onCopy:a,requests:c});if(!c)return await l("EVAL",r);async function d(){ts(r);let h=await l("EVAL",r);return bd(h,r)&&n.
onSourceRun(r),h}let f=(i===void 0||i>=sw)&&n.findHash(r);return await(f?cw(n,r,()=>l("EVALSHA",f),d):d())}}async function cw(t,e,n,r){
let o=t.support,s="refused",i=!0;try{let a=await n();if(bd(a,e))return t.setSupport("working"),a}catch(a){let c=oe(a);if(lw(
c))throw a;if(s=uw(o,a,c)?"doubted":"refused",i=!c.refused,c.situation==="unanswered")throw t.forgetScripts(),t.setSupport(
s),a}t.forgetScripts();try{let a=await r();return t.setSupport(s),a}catch(a){throw i?hs(a):a}}function lw({kind:t,situation:e}){
return e==="rate-limited"||e==="overtaken"?!0:t==="capacity"||t==="control-flow"}function uw(t,e,{retryable:n}){return t===
"doubted"?!1:ns(e)?!0:t==="working"&&n}function bd(t,e){return typeof t=="number"?mn(t):Array.isArray(t)?t.length===0?e.
endsWith(jo):typeof t[0]=="string"&&/^[a-z=]/.test(t[0]):!1}var dw=128,mw=8,Ra=16e3,fw=3,pw=[403,404,405],hw=[400,413];function Ta(){return!Object(globalThis.fetch).__nextPatched}function Rd(t){
let e=[],n=new Ke({shouldResend:Pt});function r(){for(let o of yw(e.splice(0)))if(o.length>1)new Sa(t,o).send(n);else for(let s of o)
Sd(t,s).then(s.resolve,s.reject)}return(o,{timeout:s,onCopy:i,requests:a})=>{if(a?.isOvertaken)return Promise.reject(Ge());
if(!Ta())return t.withTimeout(s,l=>t.sendCommand(o,{signal:l,onCopy:i}));let c=l=>new Promise((u,d)=>{e.push({words:o,copies:i&&
new lt(i),requests:a,signal:l,resolve:u,reject:d}),Promise.resolve().then(r)});return t.withTimeout(s,c)}}function yw(t){
let e=[],n=t.filter(r=>!kd(r));for(;n.length>0;)e.push(n.splice(0,dw));return[...e,...t.filter(kd).map(r=>[r])]}function kd({
words:t}){let e=t.at(-1)??"";return e.length>Ra?!0:e.length*fw<=Ra?!1:new TextEncoder().encode(e).length>Ra}function Sd(t,{
words:e,copies:n,signal:r}){return t.sendCommand(e,{signal:r,onCopy:n?.onCopy})}function gw(t){if(t.some(({copies:e})=>e))
return()=>{for(let{copies:e}of t)e?.onCopy()}}var Sa=class{#e;#t;#n=new AbortController;#r=!1;constructor(e,n){this.#e=e,
this.#t=new Set(n);for(let r of n)r.signal.addEventListener("abort",()=>this.#o(r))}async send(e){try{await e.send(()=>this.#s(),
void 0,Math.min(this.#t.size,mw))}catch(n){for(let r of this.#t)r.reject(n)}}#o(e){e.reject(e.signal.reason),this.#t.delete(
e),this.#t.size===0&&this.#n.abort()}async#s(){let e=[...this.#t];if(e.length===0)return;let n=e.map(({words:i})=>i),r={
signal:this.#n.signal,onCopy:gw(e)},o=await this.#e.postPipeline(n,r).catch(i=>{throw this.#r=!0,this.#c(),i}),{status:s}=o;
if(hw.includes(s))this.#r=!0,this.#a();else if(pw.includes(s)){for(let{copies:i}of e)i?.onRefusal();this.#a()}else this.#i(
e,o)}#i(e,n){let{status:r,body:o}=n;if(!(r===200&&Array.isArray(o)&&o.length===e.length)){let i=this.#e.responseError(n);
for(let a of e)this.#l(a,i);return}for(let[i,a]of e.entries()){let{result:c,error:l}=Object(o[i]);c!==void 0?a.resolve(c):
this.#l(a,this.#e.responseError({status:l?400:r,body:o[i]}))}}#a(){this.#c();for(let e of this.#t)Sd(this.#e,e).then(e.resolve,
n=>this.#l(e,n))}#c(){for(let e of this.#t)e.requests?.isOvertaken&&(this.#l(e,Ge()),this.#t.delete(e))}#l(e,n){let r=!e.
requests;e.reject(this.#r&&!r?hs(n):n)}};var ww=/^https?:\/\/[^\s@]+$/,Ew=/^[!#-&(-~]+$/;function Td(t){_n(t,"pass { url, token } or an @upstash/redis client");let{
allowHttp:e,timeout:n=1}=t,r=String(t.url).trim(),o=typeof t.token=="string"?t.token.trim():"";for(let i of["url","token"]){
let a=t[i];_n(!a?.get,`"${i}" is a Secrets Store binding. Pass its value: await binding.get()`)}_n(ww.test(r),'"url" mus\
t be an https URL. Use UPSTASH_REDIS_REST_URL, or KV_REST_API_URL on Vercel');let s=r.startsWith("https")||e||Ea(r);return _n(
s,'http: would expose the token. Use https: or set "allowHttp"'),_n(Ew.test(o),'"token" is empty or contains quotes or s\
paces. Use UPSTASH_REDIS_REST_TOKEN, or KV_REST_API_TOKEN on Vercel'),_n(n>=1,'"timeout" must be at least 1 (in millisec\
onds)'),{url:r,token:o}}function _n(t,e){if(!t)throw new TypeError(`upstash(): ${e}.`)}var bw=12;function Ad(t,e){if(e==="")return t;let n=[e,encodeURIComponent(e)].map(s=>s.replace(/\W/g,"\\$&")).join("|");
if(e.length>=bw)return t.replace(new RegExp(n,"g"),"<secret>");let r=new RegExp(`(?<![A-Za-z])(?:${n})(?![A-Za-z])`,"g"),
o=t.replace(r,"<secret>");if(Od(t,o))return o;for(let{index:s}of t.matchAll(r)){let i=t.replace(r,(a,c)=>c===s?a:"<secre\
t>");if(Od(t,i))return i}return o}function Od(t,e){let n=oe(t),r=oe(e);return n.hint===r.hint&&n.situation===r.situation}var kw=408,gs=class{#e;#t;#n;#r;constructor(e){let{url:n,token:r}=Td(e);this.#e=n,this.#t=n.replace(/\/?(?=[?#]|$)/,"/pi\
peline"),this.#n=r,this.#r=e}get databaseId(){return`${this.#e} ${this.#n}`}withTimeout(e,n){return Xo(this.#r.timeout??
Math.max(we,Math.round(e??0)),n)}async sendCommand(e,n){return this.readResult(await this.#o(this.#e,e,n))}postPipeline(e,n){
return this.#o(this.#t,e,n)}readResult(e){let{result:n}=Object(e.body);if(e.status===200&&n!==void 0)return n;throw this.
responseError(e)}responseError({status:e,body:n}){let{error:r}=Object(n),o=Ad(`${r??"the response is not from Upstash"}`,
this.#n),s=e===400&&r?o:`HTTP ${e}: ${o}`,i=e>400&&e<500&&e!==kw;return new w(s,{definitive:!!r&&i})}async#o(e,n,{signal:r,
onCopy:o}){let s=this.#r.fetch??fetch,i=JSON.stringify(n),a=await s(e,{method:"POST",headers:{authorization:`Bearer ${this.#n}`,
"content-type":"application/json",...id()},body:o&&!this.#r.fetch?Rw(i,o):i,redirect:"manual",signal:r,...ms()});return{
status:a.status,body:Sw(await a.text())}}};function Rw(t,e){return(fs()||vn())&&e(),fs()?new Blob([t]):t}function Sw(t){
try{return JSON.parse(t)}catch{return}}function Oa(t){let e=new gs(t),n=Rd(e),r=ps(Ed(e.databaseId,n)),o=new Ke({shouldResend:Pt}),s=new Le;async function i(c,l,u){
let d=s.begin(c);try{return await o.send(()=>u(d),l)}finally{s.end(d)}}let a={set:(c,l,{px:u},d)=>i(l,d,m=>n(["SET",c,l,
"NX","PX",`${u}`],{timeout:d,requests:m})),eval(c,l,u,d,m){let f=u[0]??"",h=p=>r(c,l,u,d,m,p);return xn(c)?(s.onRelease(
f),o.send(h,d)):i(f,d,h)},deleteIf:Tw(n,s),get pipelines(){return Ta()},holdfastVersion:v};return t.subscribe&&t.wakeups!==
!1&&(a.wakeups=t.subscribe(t)),ld(t)?ud(a):a}function Tw(t,e){let n=!0;return async(r,o,s,i)=>{if(e.onRelease(o),!n)return i?.(),
0;try{return await t(["DELEX",r,"IFEQ",o],{timeout:s,onCopy:i})}catch(a){let{message:c}=a;throw/unknown command|not available/i.
test(c)?(n=!1,c.startsWith("ERR")?new w(c,{definitive:!0}):a):a}}}var eL=Object.assign(Ow,{fromEnv:Aw}),xd={fetch:!0,timeout:!0,allowHttp:!0,subscribe:!0,wakeups:!0};function Ow(t,e){if(fd(
t))return Aa("upstash",e,{wakeups:!0}),pd(t);if(e!==void 0&&typeof e!="number")throw new TypeError("upstash() takes its \
options in the same object as the URL and token.");let n=Oa(t);return Aa("upstash",t,{url:!0,token:!0,...xd}),n}function Aw(t,e){
let n=wd(t);return Aa("upstash.fromEnv",e,xd),Oa({...e,...n})}function Aa(t,e,n){let{replicas:r,wakeups:o,subscribe:s}=e??
{};if(r)throw new TypeError('upstash(): "replicas" is not supported. Use ioredis() or nodeRedis(), which can send WAIT s\
afely.');if(Ee(t,e,n),o&&!s)throw new TypeError('upstash(): "wakeups" needs a URL, a token and "subscribe". Pass those, \
or let waiters poll.')}var Cd=([t,e],[n,r])=>e-r||(t<n?-1:t>n?1:0),ut=class{#e;#t;constructor(e="[]"){this.#e=JSON.parse(e).sort(Cd),this.#t=new Map(
this.#e)}get size(){return this.#e.length}score(e){return this.#t.get(e)}rank(e){let n=this.score(e);return n===void 0?-1:
this.#n(r=>Cd(r,[e,n])<0)}at(e){return this.#e.at(e)}slice(e){return this.#e.slice(e)}countUpTo(e){return this.#n(([,n])=>n<=
e)}set(e,n){this.delete(e),this.#t.set(e,n),this.#e.splice(this.rank(e),0,[e,n])}delete(e){let n=this.rank(e);return n>=
0&&this.#e.splice(n,1),this.#t.delete(e)}deleteRange(e,n){let r=this.#n(([,s])=>s<e),o=this.#e.splice(r,this.countUpTo(n)-
r);for(let[s]of o)this.#t.delete(s);return o.length}toJSON(){return this.#e}#n(e){let[n,r]=[0,this.size];for(;n<r;){let o=n+
r>>>1;e(this.#e[o])?n=o+1:r=o}return n}},xw=/\[("[^"\\]*(?:\\.[^"\\]*)*")/g;function*vd(t="[]"){for(let[,e=""]of t.matchAll(
xw))yield JSON.parse(e)}var Ln=(t,e)=>t.getSorted?.(e)??new ut(t.get(e));function ws(t,e,n,r){n.size?t.setSorted?t.setSorted(e,n,r):t.set(e,JSON.
stringify(n),r):t.delete(e)}function Es(t,e){let n=Math.floor(t)*1e3;return e>=n&&e<n+999?e+1:n}function b(t,e=-1,n="",r=""){return[t,e,n,`=${H(r)??""}`]}function bs([t,e,n,r],o){return[t,e,n,r,o]}var xa=class t{lastFence;#e;constructor(e,n){this.lastFence=e,this.#e=n}get text(){return this.lastFence+this.#e}get isFull(){
return this.#e.length>=er}get allowsFastGrant(){return this.text===""||this.lastFence.length===fe&&this.#e[0]===R}markOf(e){
let n=this.#e.indexOf(F(e));return n<0?void 0:this.#e[n-1]}fenceOf(e){return e.length>=23&&this.#e.startsWith(R+F(e))?this.
lastFence:""}withFence(e){return new t(e,this.#e)}withGrant(e,n){let r=this.#e.replaceAll(R,j).slice(0,pe);return new t(
String(n),r).withFirst(e,R)}withSpent(e){let n=this.#e[0]===R?Je:0,r=this.#e.slice(n,n+pe-Je);return new t(this.lastFence||
"0",this.#e.slice(0,n)+j+F(e)+r)}withLastGrantForcedOut(){return new t(this.lastFence,this.#e.replace(R,Z))}withFirst(e,n){
return new t(this.lastFence,n+F(e)+this.#e)}withMark(e,n){return this.#t(e,n+F(e))}without(e){return this.#t(e,"")}#t(e,n){
let r=this.#e.indexOf(F(e));return r<0?this:new t(this.lastFence,this.#e.slice(0,r-1)+n+this.#e.slice(r+23))}};function K(t=""){
let e=t.search(/\D|$/);return new xa(t.slice(0,e),t.slice(e))}function Pn(t,e,n,r,o){let s=t.time(),i=Math.max(Number(n.
lastFence)+1,s);if(i>Number.MAX_SAFE_INTEGER)throw new Error("ERR the last fence of this name is too large");return t.set(
e,n.withGrant(r,i).text,Math.ceil((i-s)/1e3)+Number(o)),String(i)}function ks(t,[e,n],r,{token:o,ttl:s,recordTtl:i}){let a=r===o?t.pttl(e):Number(s),c="";if(i!==""){let l=K(t.get(n)),u=l.
markOf(o);if(!u)c=Pn(t,n,l,o,i);else if(r!==void 0&&u===R)c=l.lastFence;else return b("spent")}return r!==o&&t.set(e,o,a),
b("granted",a,c)}var Rs=(t,[e],[n="",r])=>t.get(e)!==void 0?null:(t.set(e,n,Number(r)),"OK"),Nn=(t,e,n)=>{let[r]=e,{token:o,
wantsTimeLeft:s}=n,i=t.get(r);if(i===void 0||ze(i,o))return ks(t,e,i,n);let a=Yr(i)?"relayed":"busy";return b(a,s==="1"?
t.pttl(r):-1,"",i)},Ss=(t,[e,n],{token:r,ttl:o})=>{let s=t.get(e);return ze(s,r)?(o&&t.prolong(e,Number(o)),s!==r&&t.set(
e,r,t.pttl(e)),b("held",o?Number(o):t.pttl(e))):K(t.get(n)).markOf(r)===Z?b("forced",-1,"",s):s!==void 0&&s!=="."+r?b("b\
usy",-1,"",s):b("gone",-1,"",s)},_d=(t,[e,n],{token:r,ttl:o,recordTtl:s,fence:i})=>{if(t.get(e)!==r)return b("gone");t.prolong(
e,Number(o));let a=K(t.get(n));return Number(a.lastFence)<Number(i)&&t.set(n,a.withFence(i).text,Math.max(t.pttl(n),Number(
s))),b("held",Number(o))},Qe=(t,[e,n],{token:r,keepFor:o,recordTtl:s})=>{let i=t.get(e);if(ze(i,r))return o==="0"?t.delete(
e):t.set(e,"."+r,Number(o)),b("freed");if(i==="."+r)return b("freed");let a=K(t.get(n)),c=a.markOf(r);return c===Z?b("fo\
rced"):c||!s?b("gone"):(t.set(n,a.withSpent(r).text,Math.max(t.pttl(n),Number(s))),b(a.isFull?"gone":"unrecorded"))};function Ca(t,e,n="",r="",o=""){
if(!bt(n))return;let s=ur(o)!==void 0;!s&&bt(r)||t.publish(oo(e),s?no:en)}var Ld=(t,[e,n],{token:r,ttl:o,recordTtl:s,expected:i})=>{
let a=t.get(e),c=K(t.get(n));if(a===r){if(c.markOf(r)===R)return b("granted",t.pttl(e),c.lastFence);let d=Pn(t,n,c.withLastGrantForcedOut(),
r,s);return b("granted",t.pttl(e),d)}if(a===void 0)return b("gone");if(a!==i)return b("busy",-1,"",a);let l=Rc(a);l&&(c=
c.without(l).withFirst(l,Xe(a)?j:Z));let u=Pn(t,n,c,r,s);return Ca(t,e,a),t.set(e,r,Number(o)),b("granted",Number(o),u)},
Cw=(t,[e,n],{wantsValue:r})=>{let o=t.get(e);if(o===void 0)return b("free");let s=t.pttl(e);if(r==="1")return["held",s,"",
`=${o}`];if(Xe(o))return b("kept",s);let i=Kt(o);return i?b("shared",s,i):b("held",s,K(t.get(n)).fenceOf(Me(o)),o)},Pd=(t,e,n)=>{
let r=Cw(t,e,n);return e[2]?bs(r,Ln(t,e[2]).countUpTo(re)):r},va=(t="")=>t.slice(0,-1).replace(/\\(.)/gs,"$1"),Nd=(t,e,{
pattern:n})=>{let r=va(n);return["=0",...t.keys().filter(s=>s.startsWith(r)).map(s=>`=${s}`)]};function Id(t,e){return String(Number(K(t.get(e)).lastFence)||t.time())}var Dd=(t,e,n)=>{let[r,o,s=""]=e,{failuresAfter:i,
resultsAfter:a}=n,{fence:c="",kind:l,text:u}=ur(t.get(s))??{},d=f=>f!==""&&Number(c)>Number(f);if(l==="="&&d(a))return["\
kept",-1,c,`=${u}`];if(l==="!"&&d(i))return["failed",-1,c,"="];let m=Nn(t,[r,o],n);return m[0]==="granted"?(l==="!"&&t.delete(
s),m):(a===""?m[2]=Id(t,o):l&&(m[2]=c),m[0]==="relayed"&&bt(t.get(r))&&(m[0]="flying"),m)},Md=(t,[,e,n=""],{wantsFence:r})=>{
if(r==="1")return["free",-1,Id(t,e),"="];let{fence:o="",kind:s,text:i}=ur(t.get(n))??{};return s?[s==="="?"kept":"failed",
-1,o,`=${i}`]:["free",-1,"","="]},qd=(t,[e,,n=""],{token:r,resultTtl:o,result:s})=>{let i=Gi(t.get(n)),a=Gi(s);return i===
a?["held",-1,"","="]:i>a||t.get(e)!==r?["gone",-1,"","="]:(t.set(n,s,Number(o)),["held",-1,"","="])};var vw=45e3,_a=class{#e;#t;members;constructor(e,n){if(this.#e=e,this.#t=n,this.members=Ln(e,n),!e.hasSubscriber)return;
let r=Math.floor(e.time()/1e3)+kt;for(let[o]of this.members.slice(this.length))e.hasSubscriber(o)&&this.members.set(o,r)}get length(){
return this.members.countUpTo(re)}score(e){return this.members.score(e)}save(e=this.#e.pttl(this.#t)){ws(this.#e,this.#t,
this.members,e)}slackFor(e,n){let{queueSlack:r}=this.#e;if(!r)return 0;let o=this.members.size-this.length-(this.score(e)===
void 0?0:1);return Math.max(0,Math.min(o*r,Xt-n))}canSkipHeartbeat(e,n,r){if(this.#e.hasSubscriber?.(e))return this.#e.pttl(
this.#t)>vw;if(this.slackFor(e,n)===0)return!1;let o=(this.score(e)??0)-r;return o>n&&o<tr}remove(...e){let n=this.members.
size;for(let r of e)this.members.delete(r);this.members.size!==n&&(this.length||this.members.deleteRange(-1/0,1/0),this.
save())}};function Fd(t){let[,e,n]=/^(\S+) (.*)$/s.exec(t)??[];return e&&n?{address:e,token:n,id:F(n)}:void 0}function*Ts(t){
for(let e of vd(t)){let n=Fd(e);n&&(yield n)}}var dt=class{queue;now;entry;token;record;mark;#e;#t;#n;constructor(e,n,{token:r,
recordTtl:o,address:s}){this.#e=e,this.#t=n,this.#n=o,this.queue=new _a(e,n[2]??""),this.now=Math.floor(e.time()/1e3),this.
token=r,this.entry=`${s} ${r}`,this.record=K(e.get(n[1])),this.mark=this.record.markOf(r)}recordGrant(e){return Pn(this.#e,
this.#t[1],this.record,e,this.#n)}dequeue(){this.queue.remove(this.entry,F(this.token))}first(){let e=[],n;for(let r=0;r<
zt&&!n;r++){let[o=""]=this.queue.members.at(r)??[],s=Fd(o);if(!s)break;let{address:i,token:a,id:c}=s,l=Math.floor((this.
queue.score(i)??0)-this.now);l>0&&l<tr&&!e.includes(i)&&!this.record.markOf(c)?n={entry:o,address:i,token:a,id:c,left:l}:
e.push(o,c)}return this.queue.remove(...e),n&&this.#e.queueSlack&&n.address!==n.id&&(n.left=Math.min(n.left,kt)),n}wake(e){
e&&e.address!==e.id&&this.#e.publish(e.address,e.id)}handOver(){let e=this.first();if(!(!e||e.token===this.token))return this.
queue.remove(e.entry,e.id),this.recordGrant(e.token),this.#e.set(this.#t[0],"?"+e.token,e.left),this.wake(e),"?"+e.token}enqueue(e,n,r){
let{address:o,entryTtl:s,waited:i}=r;if(!s)return b("busy",n,"",e);let{queue:a,entry:c,now:l}=this,u=Number(s),d=a.score(
c)===void 0,m=d||!a.canSkipHeartbeat(o,u,l);a.members.set(o,l+u+a.slackFor(o,u)),d&&this.#r(i),m&&a.save(nr);let f=a.members.
rank(c);if(kc(e))return["handed",n,"",`=${e}`,f];let h=f>0||Xe(e)||Yr(e);return bs(b(h?"waiting":"watch",n,"",e),f)}#r(e){
let{members:n,length:r}=this.queue;n.deleteRange(re+1,this.now);let o=this.now-Ze-Number(e),s=e||!r?0:n.at(r-1)?.[1]??0;
n.set(this.entry,Math.max(s+1,o))}},$d=(t,e,n)=>{let[r]=e,{token:o,ttl:s,waited:i,fair:a}=n,c=t.get(r);if(c===void 0&&(!i&&
!a))return ks(t,e,c,n);if(ze(c,o))return ks(t,e,c,n);let u=new dt(t,e,n);if(u.mark)return u.dequeue(),b("spent");if(c===
void 0&&(c=u.handOver()),c!==void 0)return u.enqueue(c,t.pttl(r),n);u.dequeue();let d=u.recordGrant(o);return t.set(r,o,
Number(s)),b("granted",Number(s),d)};function La(t,e,n,r){let[o]=e,s=t.get(o),i=_w(t,e,n);return ze(s,n.token)&&Ca(t,o,s,
t.get(o),r),i}var _w=(t,e,n)=>{let[r,,o=""]=e;if(!(t.pttl(o)!==-2))return Qe(t,e,n);let{token:i,keepFor:a,address:c,nextToken:l,
nextTtl:u}=n,d=ze(t.get(r),i),m=new dt(t,e,n),[f]=m.queue.members.at(0)??[];if(m.dequeue(),!(d&&a==="0"))return(d||f===m.
entry)&&m.wake(m.first()),Qe(t,e,n);let{record:p}=m;return p.allowsFastGrant&&t.time()>Number(p.lastFence)&&!p.markOf(l)&&
f===`${c} ${l}`?(m.queue.remove(f),t.set(r,l,Number(u)),Number(m.recordGrant(l))):m.handOver()?b("freed"):Qe(t,e,n)};var Ud=(t,e,n)=>{let[r,o,s,i]=Nn(t,e,n);return r==="granted"||r==="spent"?[r,o,s,i]:["busy",o,"",`=${t.get(e[0])}`]},Hd=(t,e,n)=>{
let r=Ss(t,e,n);return r[0]==="gone"&&(r[2]=String(t.time())),r},jd=(t,[e,n],r)=>{let{token:o,ttl:s,recordTtl:i,fence:a,
deadline:c}=r,l=K(i?t.get(n):""),u=l.markOf(o),d=t.time(),m=u===Yt||u===Z;if(t.get(e)===void 0&&s&&!m&&d<=Number(c)&&t.set(
e,o,Number(s)),t.get(e)!==o)return b("gone");if(!i)return b("held",t.pttl(e));let f=Number(l.lastFence),h=Math.max(Number(
a),f);if(u!==R||f<h){let p=Math.max(0,Math.ceil((h-d)/1e3));t.set(n,l.without(o).withGrant(o,h).text,p+Number(i))}return b(
"held",t.pttl(e),String(h))},Bd=(t,e,n)=>{let[,r]=e,{token:o,recordTtl:s}=n,i=Qe(t,e,n);if(!s)return i;let a=K(t.get(r)),
c=a.markOf(o);return(c===R||c===j)&&t.set(r,a.withMark(o,Yt).text,t.pttl(r)),i},Wd=(t,[e,n])=>{let r=t.get(e);if(r===void 0)
return b("free");let o=K(t.get(n)).fenceOf(r);return["held",t.pttl(e),o,`=${r}`]};var Lw=t=>ce(t)>1?ce(t):0,Rr=class{#e;#t;#n;#r;#o;held;#s;constructor(e,n,r,o){this.#e=e,this.#t=n,this.#n=r,this.#r=o,this.
held=e.get(n),this.#s=Kt(this.held),this.#o=Ln(e,r)}get isShared(){return this.#s!==void 0}scoreOf(e){return this.#o.score(
e)}stateOf(e){if(this.held==="?"+e)return"holding";let n=this.scoreOf(e);return n?n>this.#r?this.isShared?"holding":"los\
t":n%1===Jt-1?"lost":"ended":"unknown"}holdFor(e,n){this.#o.set(e,this.#r+n)}markLost(e){this.#o.set(e,Jt-this.#r)}markReleased(e){
this.#o.set(e,-this.#r)}removeExpired(){let e=this.#r-xe;this.#o.deleteRange(-e,e)>0&&this.save(this.#e.pttl(this.#n))}save(e){
ws(this.#e,this.#n,this.#o,e)}activeCount(){return this.#o.size-this.#o.countUpTo(this.#r)}longest(){return this.#o.slice(
this.#o.size-Math.min(this.activeCount(),Zt)).reverse()}timeUntilPermit(e){if(this.activeCount()<e)return;let[,n]=this.#o.
at(-e);return Math.floor(n-this.#r)}setExpiry(){let[,e=0]=this.#o.at(-1)??[],n=Math.max(0,Math.ceil(e)-this.#r);this.#s&&
n>0&&this.#e.set(this.#t,Ac(this.#s),n),this.save(n+xe)}open(e,n,r){for(let[o]of this.longest())this.markLost(o);return this.#o.
deleteRange(this.#r+rr,1/0),this.#s=r,this.#i(e.token,n),this.grantPermit(e,n)}grantPermit(e,n){let{token:r}=e;return Number.
isInteger(this.scoreOf(r))||this.#i(r,n),e.dequeue(),this.admitWaiters(e),this.setExpiry(),b("granted",this.scoreOf(r)-this.#r,
this.#s)}#i(e,n){this.removeExpired(),this.holdFor(e,n)}admitWaiters(e){for(let n=0;n<Jr;n++){let r=e.first();if(!r||r.token===
e.token)return!0;let o=this.scoreOf(r.token)===void 0;if(o&&this.activeCount()>=Lw(r.token))return!1;e.queue.remove(r.entry,
r.id),o&&(this.holdFor(r.token,r.left+rr),e.wake(r))}return!1}};function Kd(t,e,n){let r=new dt(t,e,n),o=new Rr(t,e[0],e[3]??
"",r.now);return{script:r,holders:o}}var Qd=(t,e,n)=>{let[r]=e,{token:o,ttl:s,waited:i,fair:a}=n,{script:c,holders:l}=Kd(
t,e,n),{held:u}=l;if(u==="?"+o)return c.mark===R?l.open(c,Number(s),c.record.lastFence):l.open(c,Number(s),c.recordGrant(
o));if(l.stateOf(o)==="holding")return l.grantPermit(c,Number(s));if(l.scoreOf(o)!==void 0||c.mark)return c.dequeue(),b(
"spent");if(u===void 0&&!(!i&&!a)&&(u=c.handOver()),u===void 0)return l.open(c,Number(s),c.recordGrant(o));let m=t.pttl(
r);if(!l.isShared)return c.enqueue(u,m,n);let f=ce(o);return l.admitWaiters(c)&&l.activeCount()<f?l.grantPermit(c,Number(
s)):(l.setExpiry(),c.enqueue(u,l.timeUntilPermit(f)??m,n))},Vd=(t,[e,n],{token:r,ttl:o})=>{let s=Math.floor(t.time()/1e3),
i=new Rr(t,e,n,s),a=i.scoreOf(r)??0;return i.held===void 0?b("gone"):a<=s?b("busy"):i.isShared?o?(a<s+Number(o)&&(i.holdFor(
r,Number(o)),i.setExpiry()),b("held",Number(o))):b("held",Math.floor(a-s)):b("forced")},Yd=(t,e,n)=>{let[r]=e,{token:o,keepFor:s,
forced:i}=n,{script:a,holders:c}=Kd(t,e,n),l=c.stateOf(o),u=l==="holding",d=a.queue.members.rank(a.entry)===0;return c.removeExpired(),
a.dequeue(),(u?i==="1":l==="lost")?c.markLost(o):c.markReleased(o),u&&c.isShared&&s!=="0"&&c.holdFor("."+o,Number(s)),(c.
isShared?l!=="unknown"&&c.activeCount()===0:u)?(a.handOver()||t.delete(r),c.save(xe),b(Gd(l,c.held))):(u&&c.admitWaiters(
a),(s!=="0"||d)&&a.wake(a.first()),c.setExpiry(),b(Gd(l,c.held)))};function Gd(t,e){return t==="holding"?"freed":t==="en\
ded"?"gone":t==="lost"&&e!==void 0?"forced":"unrecorded"}var Xd=(t,[e,,,n=""])=>{let r=Math.floor(t.time()/1e3);return new Rr(
t,e,n,r).longest().map(([o,s])=>`=${Math.floor(s-r)} ${o}`)};function N(t,e){return(n,r,o)=>e(n,r,W(t,o))}function zd(t,e){return(n,r,o)=>{let[s]=r,{releaseList:i,resultTtl:a,result:c}=$l(
o),{token:l}=W("release",i);return n.get(s)===l&&n.set(r.at(-1),c,Number(a)),e(n,r,W(t,i),c)}}var Sr={acquire:N("acquire",
Nn),extend:N("extend",Ss),release:N("release",Qe),force:N("force",Ld),query:N("query",Pd),scan:N("scan",Nd),join:N("join",
_d),"queue-acquire":N("queue-acquire",$d),"queue-release":N("queue-release",La),"shared-acquire":N("shared-acquire",Qd),
"shared-extend":N("shared-extend",Vd),"shared-release":N("shared-release",Yd),"shared-query":N("shared-query",Xd),"quoru\
m-acquire":N("quorum-acquire",Ud),"quorum-extend":N("quorum-extend",Hd),"quorum-repair":N("quorum-repair",jd),"quorum-re\
lease":N("quorum-release",Bd),"quorum-query":N("quorum-query",Wd),"flight-acquire":N("flight-acquire",Dd),"flight-query":N(
"flight-query",Md),"flight-store":N("flight-store",qd),"result-release":zd("release",Qe),"result-queue-release":zd("queu\
e-release",La)},Jd=t=>Sr[bn.get(t)];var em=864e5,tm=365*em,Zd=20*tm;function Pa(t,e=0){return t-e>re&&t+e<Ze+re}var Os=class{#e;#t=0;timeAt(e){if(this.#e??=
Pa(e,tm)?0:Ze-Math.floor(e/Zd)*Zd,!Pa(e+this.#e)){let n=Pa(this.#t,em)?Math.floor(this.#t)+1:Ze;this.#e=n-Math.floor(e)}
return this.#t=e+this.#e,this.#t}};var nm=1024,Pw=1024,As=class{#e;#t=new Os;#n=new Map;#r=new Map;#o=nm;#s=0;#i;constructor(e){this.#e=e}runScript(e){this.#i=
this.#e();try{return e()}finally{this.#i=void 0}}#a(){return this.#i??this.#e()}time(){return this.#s=Es(this.#t.timeAt(
this.#a()),this.#s),this.#s}#c(e){let n=this.#n.get(e);if(!n||Math.floor(this.#a())<=n.expires)return n;this.#n.delete(e)}get(e){
let n=this.#c(e)?.value;return typeof n=="object"?JSON.stringify(n):n}getSorted(e){let n=this.#c(e)?.value;return typeof n==
"object"?n:new ut(n)}setSorted(e,n,r){this.set(e,n,r)}set(e,n,r){this.#n.set(e,{value:n,expires:Math.floor(this.#a())+r});
let o=typeof n=="string"?n.length:0;this.#o-=1+o/Pw,this.#o<=0&&this.#l()}#l(){for(let e of this.#n.keys())this.#c(e);this.#o=
Math.max(nm,this.#n.size)}delete(e){this.#n.delete(e)}pttl(e){let n=this.#c(e);return n?n.expires-Math.floor(this.#a()):
-2}prolong(e,n){let r=this.#c(e);r&&(r.expires=Math.max(r.expires,Math.floor(this.#a())+n))}keys(){return[...this.#n.keys()].
filter(e=>this.#c(e))}publish(e,n){let r=[...this.#r.get(e)??[]];for(let o of r)Promise.resolve().then(()=>{this.#r.get(
e)?.has(o)&&o(n)});return r.length}listen(e,n){let r=s=>n(s),o=this.#r.get(e)??new Set;return this.#r.set(e,o.add(r)),()=>{
o.delete(r),!o.size&&this.#r.get(e)===o&&this.#r.delete(e)}}};function om(t){if(typeof Cloudflare>"u"||Cloudflare.compatibilityFlags?.handle_cross_request_promise_resolution!==!1)return!1;
let e="clock"in setTimeout||"clock"in setInterval,n="timer"in Object(t);return!e&&!n}function sm(t,e,n){let{isOwnRequest:r,
deliveries:o}=Iw(t),s=[];function i(){for(;s.length>0&&o.has(i);)n(s.shift())}o.add(i);let a=t.listen(e,c=>{r()?n(c):s.push(
c)});return()=>{o.delete(i),a()}}var Nw=16,rm=new WeakMap;function Iw(t){let e=rm.get(t)??new Set;rm.set(t,e);for(let o of e)
if(o.isOwnRequest())return o;let n=Dw(()=>e.delete(n));e.add(n);let[r]=e;return e.size>Nw&&e.delete(r),n}function Dw(t){
let e=new Set,n=clearInterval,r=setInterval(()=>{for(let o of e)o();e.size>0||(n(r),t())},5);return{isOwnRequest:Mw(),deliveries:e}}
function Mw(){let{0:t}=new WebSocketPair;return()=>{try{return t.readyState!==void 0}catch{return!1}}}function cP(t={}){Ee("memory",t,{clock:!0,wakeups:!0});let{clock:e}=t,n=new As(()=>(e??Date).now()),r={holdfastVersion:v,
advice:"memory() responds immediately, so the clock must have jumped. Advance fake timers with their Async functions",async set(o,s,{
px:i}){return n.get(o)!==void 0?null:(n.set(o,s,i),"OK")},async eval(o,s,i,a,c){c?.();let l=Jd(o);if(!l)throw qw();return n.
runScript(()=>l(n,s,i))},entries:()=>n.keys().map(o=>({key:o,value:n.get(o),pttl:n.pttl(o)}))};return t.wakeups===!1||(r.
wakeups={independent:!0,async listen(o,s){return om(e)?sm(n,o,s):n.listen(o,s)}}),r}function qw(){let t=new Error("ERR m\
emory() can only run holdfast's own scripts");return Object.assign(t,{definitive:!0,hint:me})}var im=`If the project has a cloudflare.config.ts, see holdfast's docs/platforms/cf.md. Otherwise, add to your wrangler \
configuration, in wrangler.jsonc

"durable_objects": { "bindings": [{ "name": "LOCKS", "class_name": "LocksObject" }] },
"exports": { "LocksObject": { "type": "durable-object", "storage": "sqlite" } }
// If it has "migrations", add to those instead of "exports": { "tag": "locks", "new_sqlite_classes": ["LocksObject"] }

or, only if the project has no wrangler.jsonc or wrangler.json, in wrangler.toml

[[durable_objects.bindings]]
name = "LOCKS"
class_name = "LocksObject"

[exports.LocksObject]
type = "durable-object"
storage = "sqlite"
# If it has [[migrations]], add one instead of [exports], with tag = "locks" and new_sqlite_classes = ["LocksObject"]`,Da=`${im}\


and to the Worker's main module

export { LocksObject } from "holdfast/durable-object";
`,Fw=`The class needs SQLite storage, and a deployed class cannot change its storage. Export LocksObject under a second \
name and use that name below. ${im}
`,Ia=1e3,Na=t=>({hint:t,definitive:!0,retryAfter:1/0}),$w=[[/free tier/i,{hint:"Wait until midnight UTC or upgrade to th\
e paid plan",definitive:!0}],[/Too many (API requests|subrequests)/i,Na("Acquire fewer locks per invocation, or raise th\
e subrequest limit of this Worker")],[Rn.pattern,Na(Rn.hint)],[/depth limit exceeded/i,Na("Route this request through fe\
wer Workers and Durable Objects")],[/^Worker ".*" not found/,{hint:`Check the binding's script_name, or its "worker" in \
cloudflare.config.ts. If that is another Worker, also run wrangler dev or cf dev for it`,definitive:!0}],[/serialize object of type "(Js)?RpcPromise"/,
{hint:"Pass the binding itself to the adapter, as in durableObject(env.LOCKS), and not a stub",definitive:!0}],[/SQLITE_TOOBIG/,
{hint:Sn,definitive:!0}],[/not declared to use SQLite|not backed by SQL/,{hint:Fw}],[/overloaded/i,{hint:'Too many calle\
rs are contending for this lock. Decrease "wait" or spread them over more locks',retryAfter:Ia}],[/too much load/i,{hint:"\
Create fewer new locks at a time",retryAfter:Ia}],[/^internal error/,{hint:`Try again later. If every call fails, the Wo\
rker does not export the class. ${Da}`}]];function xs(t){return $w.find(([e])=>e.test(t))?.[1]??{hint:"Try again later"}}
var Uw=[/object has moved/,/this version can no longer access storage/,/storage is no longer accessible/,/instance is no longer active/,
/Durable Object reset/,/caused object to be reset/];function Ma({message:t,retryable:e}){return xs(t).definitive?!1:e===
!0||Uw.some(n=>n.test(t))}function qa({message:t,retryable:e,overloaded:n}){let{retryAfter:r=n?Ia:void 0,...o}=xs(t);throw new w(
t,{...o,retryAfter:r,marks:{retryable:e,overloaded:n}})}function am(t){let{retryAfter:e,definitive:n,marks:r}=nt(t);return e||
n?!1:r?.retryable??(ne(t)||Ma(t))}var Hw={acquire:"acquire/1",extend:"extend/1",release:"release/1",force:"force/1",query:"query/1",join:"join/1","queue-a\
cquire":"line-acquire/2","queue-release":"line-release/1","shared-acquire":"shared-acquire/2","shared-extend":"shared-ex\
tend/1","shared-release":"shared-release/1","shared-query":"shared-query/1","flight-acquire":"flight-acquire/1","result-\
release":"release-leaving/1","result-queue-release":"line-release-leaving/1"},cm=Object.entries(Hw),lm=new Map([["set/1",
Rs],...cm.map(([t,e])=>[e,Sr[t]])]),um=new Map(cm.map(([t,e])=>[hr[t],e]));function dm(t){return Array.isArray(t)&&typeof t[0]=="string"&&Number.isFinite(t[1])}var mm=3e5,jw=1,Cs=class{#e;#t=[];#n=0;#r=0;#o;constructor(e){
this.#e=e,e.blockConcurrencyWhile(async()=>{this.#r=await e.storage.getAlarm()??0})}transaction(e){this.#t=[],this.#o=Date.
now();let n=this.#r;try{let r=this.#e.storage.transactionSync(e);for(let[o,s]of this.#t)try{o.send(s)}catch{}return r}catch(r){
throw this.#r=n,r}finally{this.#o=void 0}}#s(){return this.#o??Date.now()}time(){return this.#n=Es(this.#s(),this.#n),this.#n}#i(e){
let n=this.#e.storage.kv.get(e);return dm(n)&&this.#s()<=n[1]?n:void 0}get(e){return this.#i(e)?.[0]}set(e,n,r){let o=this.#s();
this.#e.storage.kv.put(e,[n,o+r]),this.setAlarmBy(o+r+mm,1/0)}delete(e){this.#e.storage.kv.delete(e)}pttl(e){let n=this.#i(
e);return n?n[1]-this.#s():-2}prolong(e,n){let r=this.#i(e);r&&this.#s()+n>r[1]&&this.set(e,r[0],n)}keys(){return[...this.#e.
storage.kv.list()].map(([e])=>e).filter(e=>this.#i(e))}#a(e){return this.#e.getWebSockets(e).filter(({readyState:n})=>n===
jw)}hasSubscriber(e){return this.#a(e).length>0}publish(e,n){let r=this.#a(e);for(let o of r)this.#t.push([o,n]);return r.
length}isNotified(e){return this.#t.some(([,n])=>n.startsWith(e))}setAlarmBy(e,n=e+1e3){this.#r>Date.now()&&this.#r<=n||
(this.#r=e,this.#e.storage.setAlarm(e))}async empty(){let n=[...this.#e.storage.kv.list()].map(([,o])=>o).filter(dm).map(
([,o])=>o),r=Math.max(0,...n)+mm;if(r>Date.now())return this.setAlarmBy(r);this.#r=0,await this.#e.storage.deleteAlarm(),
await this.#e.storage.deleteAll()}};var Bw=3e3,vs=class{#e;#t;constructor(e,n){this.#e=e,this.#t=new Cs(this.#e)}async fetch(e){let{pathname:n,searchParams:r}=new URL(
e.url),o=n.slice(1);if(o==="listen/1")return this.#r(r.get("channel")??"");let s=lm.get(o);if(!s)return fm(`the Durable \
Object does not support ${o} because it runs an older version of holdfast`,"Deploy the Worker that exports LocksObject t\
o 100% of its traffic","unknown-operation");let[i,a]=await e.json();try{return Response.json(this.#t.transaction(()=>this.#n(
s,i,a)))}catch(c){let{message:l}=c;if(Ma(c))throw c;return fm(l,xs(l).hint)}}#n(e,n,r){let[o]=n,[s]=r,[i]=Ts(this.#t.get(
z+o)),a=e(this.#t,n,r),[c]=Ts(this.#t.get(z+o));if(!c)return a;let l=s?.startsWith(c.id)||this.#t.isNotified(c.id);return c.
id!==i?.id&&!l&&this.#t.publish(c.address,c.id),this.#t.setAlarmBy(Date.now()+Math.max(this.#t.pttl(o),0)+1),a}#r(e){let{
0:n,1:r}=new WebSocketPair;return this.#e.acceptWebSocket(r,[e]),new Response(null,{status:101,webSocket:n})}async alarm(){
let e=this.#t.keys().find(r=>r.startsWith(z));if(!e)return this.#t.empty();let n=this.#t.pttl(e.slice(z.length));this.#t.
transaction(()=>{if(this.#t.setAlarmBy(Date.now()+(n<0?Bw:n+1)),!(n>=0)){for(let{address:r,id:o}of Ts(this.#t.get(e)))if(this.#t.
publish(r,o))return}})}webSocketClose(e){e.close()}};function fm(t,e,n){return Response.json({error:t,hint:e,kind:n},{status:400})}async function pm(t,e){let n=!1,r=()=>{};function o(c){n||t(c)}function s(){let c=new AbortController;return r=()=>c.abort(),
e(o,c.signal)}function i(c){return new Promise(l=>{let u=setTimeout(l,Math.min(250*2**c,3e4)*(1-Math.random()/2));r=()=>l(
clearTimeout(u))})}async function a(c){await c;for(let l=0;!n;){if(await i(l),n)return;let u=await s().catch(()=>{});o("");
let d=Date.now();await u?.closed,l=Date.now()-d<1e3?l+1:0}}return a((await s()).closed),()=>{n=!0,r()}}var qP=vs,Ww=3e4,Gw="application/vnd.holdfast+json",Fa="Check that the binding's class_name is the LocksObject class fro\
m holdfast/durable-object";function FP(t,e={}){if(typeof t?.idFromName!="function")throw new TypeError(`durableObject():\
 the Durable Object binding is missing. ${Da}`);Ee("durableObject",e,{locationHint:!0,wakeups:!0});let{locationHint:n,wakeups:r=!0}=e;
async function o(a,c,l){let d=await t.get(t.idFromName(a),n?{locationHint:n}:void 0).fetch(`http://holdfast/${c}`,l).catch(
p=>{if(/does not export a fetch/.test(p.message))throw G(p.message,Fa);if(or(p))throw new w(p.message,{hint:Fa});return qa(
p)});if(d.status===404||d.status===405)throw G(`HTTP ${d.status}`,Fa);if(d.status===200||d.status===101)return d;d.status!==
400&&qa(new Error(await d.text?.()||`HTTP ${d.status}`));let{error:m,hint:f,kind:h}=await d.json();throw new w(m,{definitive:!0,
hint:f,kind:h})}async function s(a,c,l){let u=JSON.stringify([c,l]),d={"content-type":Gw};return(await o(c[0],a,{method:"\
POST",headers:d,body:u})).json()}let i={server:"The Durable Object",redisErrors:!1,set:(a,c,{px:l})=>s("set/1",[a],[c,`${l}`]),
async eval(a,c,l,u,d){d?.();let m=um.get(a);if(m)return s(m,c,l);throw c.length?hm("ERR a Durable Object can only run ho\
ldfast's own scripts",me):hm("each lock has its own Durable Object, so locks cannot be listed","Keep track of your lock \
names yourself")}};return r&&(i.wakeups={interval:Ww,independent:!0,listen:(a,c,l="")=>pm(c,async(u,d)=>{let m=`listen/1\
?channel=${encodeURIComponent(a)}`,f=(await o(l,m,{headers:{upgrade:"websocket"}})).webSocket;return f.accept(),f.addEventListener(
"message",({data:h})=>u(h)),d.aborted&&f.close(),d.addEventListener("abort",()=>f.close()),{closed:new Promise(h=>f.addEventListener(
"close",()=>h()))}})}),Cn(i,{shouldResend:am})}var hm=(t,e)=>new w(t,{definitive:!0,hint:e});var In="open a separate file for the locks with node:sqlite or better-sqlite3, because two libraries can corrupt a share\
d one",Q={login:"Check the username and password",otherTable:'Another table has this name. Choose a different one with t\
he "table" option',closed:"Close the locks before closing their client",connections:"Close some connections or raise the\
 connection limit",quotas:"Check the quotas of your plan"},Nt=t=>`Check that this is a supported version of ${t}, and th\
at the lock table is unaltered`,_s=[[/Too many (API requests|subrequests)/i,'Decrease "wait", or raise the subrequest li\
mit of this Worker'],[/exceeded the .*quota/,Q.quotas,"permanent"],[/HTTP (error! )?status:? 40[13]/,"Check the token","\
permanent"],[/HTTP (error! )?status:? 404/,"Check the URL","transient"]];function x(t){let{code:e="",originalCode:n,errno:r,
cause:o,meta:s}=Object(t),i=s?.driverAdapterError??s??o;return i&&x(i)||`${n??(e==="ERR_POSTGRES_SERVER_ERROR"?r:e)}`}var Pe=(t,e=x(
t))=>`${e} ${_(t)}`;function Dn(t,e,n=Pe(t)){let[,r,o]=e.find(([s])=>s.test(n))??[];return r?o==="permanent"?G(_(t),r):new w(
_(t),o==="transient"?{hint:r,definitive:!1}:{hint:r,kind:o,definitive:!0}):t}var ym="0123456789abcdef";function Mn(t){let e=new TextEncoder().encode(t),n=new Uint8Array(e.length*2);for(let r=0;r<e.
length;r++){let o=e[r];n[2*r]=ym.charCodeAt(o>>4),n[2*r+1]=ym.charCodeAt(o&15)}return new TextDecoder().decode(n)}var Ls=t=>t.
map(e=>JSON.stringify(e)).join(", ");var Kw=10,gm="a transaction is open on this connection",wm="Give the locks a connection of their own",$a=()=>O(gm,wm);function ue(t){
return(...e)=>e.every(n=>typeof Object(t)[n]=="function")}function Ps(t){return ue(t)("prepare","transaction","runtime")}
function Ve(t,e){let n=()=>t.open!==!1&&(t.isTransaction||t.inTransaction||/[TE]/.test(t.getTransactionStatus?.()??""));
return async(r,o)=>{if(n())throw $a();let s=e(r,o);if(!Object(s).then)return s;let i=await s;if(n())throw new w(gm,{hint:wm});
return i}}function Tr(t,e){let n=[],r=0;return async(o,s)=>{++r>t&&await new Promise(i=>n.push(i));try{return await e(o,
s)}finally{r--,n.shift()?.()}}}var Ns=t=>Tr(1,t);function Is(t){let e=performance.now();return async(n,r)=>(performance.
now()-e>Kw&&(await Tn(),e=performance.now()),t(n,r))}var bm="this user SELECT, INSERT, UPDATE and DELETE on the lock table",km=/^ER_(OPTION_PREVENTS_STATEMENT|READ_ONLY_MODE|OPEN_AS_READONLY|CANT_EXECUTE_IN_READ_ONLY_TRANSACTION) |\(errno: 165 /,
Qw=/^HANDSHAKE_SSL_ERROR .*(self.signed|unable to (verify|get)|certificate has expired|does not match certificate)/,Vw='\
Set "ssl" in the pool, because mysql2 ignores "ssl-mode" in a URL',Yw=/^ER_(LOCK_DEADLOCK|CHECKREAD|TRANSACTION_ROLLBACK_DURING_COMMIT)$/,
Xw=/^ER_ERROR_DURING_COMMIT \D*149\b/,zw=[[/account is locked/i,"Unlock the account"],[/^ER_HOST_NOT_PRIVILEGED/,"Create\
 this user for the host that it connects from"],[/^ER_MUST_CHANGE_PASSWORD/,"Change this user's password, which has expi\
red"],[/^ER_ACCESS_DENIED/,`${Q.login}, and set "ssl" in the pool if the server requires TLS`],[/^(PUBLIC_KEY_RETRIEVAL_NOT_ALLOWED|ER_SECURE_TRANSPORT_REQUIRED) /,
Vw],[/^HANDSHAKE_NO_SSL_SUPPORT /,'Enable TLS on the server, or remove "ssl" from the pool'],[Qw,`Check the server's TLS\
 certificate. To trust its CA, set "ssl.ca" in the pool`],[/^HANDSHAKE_SSL_ERROR .*(unsupported protocol|protocol version)/,
"Use a TLS version that the server supports"],[/^ER_(BAD_DB|NO_DB|DBACCESS_DENIED)_ERROR/,"Check the pool's database nam\
e, and that this user may access it"],[/^ER_(TABLE|COLUMN)ACCESS_DENIED/,`Grant ${bm}`],[/^ER_BAD_FIELD/,Q.otherTable],[
/Pool is closed/,Q.closed],[km,"Connect to the primary, in a session that is not read-only","transient"],[/^ER_(CON_COUNT|TOO_MANY_USER_CONN|USER_LIMIT)/,
Q.connections,"transient"],[/^ER_(PARSE_ERROR|NO_DEFAULT_FOR_FIELD|DATA_TOO_LONG) /,Nt("MySQL or MariaDB"),"permanent"]],
Ua=t=>km.test(Pe(t)),Em=t=>x(t)==="ER_TABLEACCESS_DENIED_ERROR",Rm={isBusy:t=>Yw.test(x(t))||Xw.test(Pe(t)),isMissing:t=>x(
t)==="ER_NO_SUCH_TABLE",isWriteRefused:t=>Em(t)||Ua(t),creationRefusal(t,e){let n=`Create the lock table as a user that \
has permission:

${e}
Then grant ${bm}`;return Em(t)?O(_(t),n):void 0},explain:t=>Dn(t,zw)};var Jw=1e4,Zw=16e3,Sm={inTransaction:1,autocommit:2},eE="DO CAST(IF(@@autocommit, '1', 'autocommit is off') AS SIGNED)",
Tm="Give the locks a pool of their own",tE=`with "SET autocommit = 1" on each connection (in its "connection" event) and\
 without "resetOnRelease". Do not turn autocommit on for the server or the application's pool, because ROLLBACK would th\
en no longer undo writes made without BEGIN`;function Am(t){let e=async(o,s)=>{let i=await t.checkOut();try{i.isUntouched||
await oE(i);let a=rE(o,s);a.length>Zw&&await sE(i,a);let c=iE(await Ha(i,a));return i.release({isClean:!0}),c}catch(a){if(nE(
a)?i.replace():i.release({isClean:!1}),x(a)==="ER_DUP_ENTRY")return[];throw a}},{database:n,connections:r}=t;return{dialect:"\
mysql",database:n,query:Tr(r,e),sharesProcess:!0,connections:r}}function nE(t){if(t instanceof w)return!1;let{sqlState:e="\
08"}=Object(t);return e.startsWith("08")||Ua(t)||x(t)==="ER_MUST_CHANGE_PASSWORD"}function rE(t,[...e]){return t.replace(
/`[^`]*`|\?/g,n=>n==="?"?`x'${Mn(e.shift())}'`:n)}function Ha(t,e){return D(t.send(e),Jw).catch(n=>{let{message:r,code:o,
sqlState:s}=n;throw Object.assign(new Error(r.replace(/ near '.*/s,"")),{code:o,sqlState:s})})}async function oE(t){let e=await Ha(
t,eE),{serverStatus:n=0,warningStatus:r=0}=e??{};if(r>0||!(n&Sm.autocommit))throw O("autocommit is off on this connectio\
n",`${Tm}, ${tE}`);if(n&Sm.inTransaction)throw O("a connection was returned to the pool with an open transaction",Tm)}async function sE(t,e){
let[{size:n}]=await Ha(t,"SELECT @@max_allowed_packet AS size LIMIT 1");if(!(e.length+256<Number(n)))throw new w(`the ro\
w of this lock is too large for max_allowed_packet (${n} bytes)`,{hint:"Use a smaller result, or raise max_allowed_packe\
t to more than twice its size",kind:"too-large",definitive:!0})}var Om=t=>t!=="0"&&t!=="OFF";function iE(t){if(!Array.isArray(
t))return t.affectedRows?[{outcome:"written"}]:[];let{read_only:e="0",innodb_read_only:n="0"}=t[0]??{};if(Om(e)||Om(n))throw Object.
assign(new Error("the server is read-only"),{code:"ER_READ_ONLY_MODE"});return t}var aE={rowsAsArray:!1,nestTables:!1,typeCast:t=>new TextDecoder("utf-8",{ignoreBOM:!0}).decode(t.buffer()??void 0)},cE=151,
lE=new On("holdfast.mysql2Driver");function xm(t){let e=[t,Object(t).pool].find(n=>ue(n)("getConnection","promise","esca\
peId"));if(e)return lE.getOrCreate(e,()=>new ja(e))}var ja=class{database;connections;#e;#t;#n=new WeakSet;#r;#o=new WeakSet;#s=0;constructor(e){
let{connectionConfig:n,connectionLimit:r}=e.config,o=r>0&&r<1/0;this.database=n.database,this.connections=r||10,this.#e=
e,this.#t=o?r:cE,e.on("connection",s=>this.#o.add(s)),e.on("release",s=>{s===this.#r?this.#n.add(s):this.#n.delete(s)}),
e.on("enqueue",()=>{this.#n=new WeakSet})}checkOut(){return new Promise((e,n)=>{this.#e.getConnection((r,o)=>{if(r)return n(
r);if(!this.#c(o))return e(this.#i(o));this.#a(o),e(this.checkOut())})})}#i(e){return{isUntouched:this.#n.delete(e),send:n=>new Promise(
(r,o)=>{e.query({sql:n,...aE},(s,i)=>s?o(s):r(i))}),release:n=>this.#l(e,n),replace:()=>this.#a(e)}}#a(e){!this.#c(e)&&(this.#o=
new WeakSet,this.#s=this.#t),this.#s--,e.destroy(),e.stream?.destroy()}#c(e){return this.#s>0&&!this.#o.has(e)}#l(e,{isClean:n}){
n&&(this.#r=e),e.release(),this.#r=void 0}};function Ar(t){return new w(`the client returned ${t} in an unexpected format`,{hint:"Give the locks a client that does \
not transform its results",retryAfter:1/0})}function qn(t){if(!Array.isArray(t))throw Ar("a result");return t}function mt(t,...e){
let n=Object(t),r=e.map(o=>Object.hasOwn(n,o)?o:Object.keys(n).find(s=>s.toLowerCase()===o));if(r.every(o=>o!==void 0))return r.
map(o=>n[o]);if(Array.isArray(t)&&t.length>=e.length)return t.slice(0,e.length);throw Ar("a row")}function Or(t){if(typeof t==
"object"||!/^-?\d+$/.test(String(t)))throw Ar("a number");return Number(t)}function uE(t){let e=n=>Array.isArray(n)&&typeof n[0]==
"string"&&Number.isFinite(n[1]);try{let n=typeof t=="string"&&t.startsWith("{")&&JSON.parse(t);if(n&&Object.values(n).every(
e))return n}catch{}throw Ar("the state of a lock")}function Ds(t){let[e,n,r,o,s,i]=mt(t,"time","version","revision","fen\
ce","state","applied");return{time:Or(e),version:Or(n),reservedAt:Or(r),fence:Or(o),lives:Number(t.lives),state:uE(s),isApplied:Or(
i)===1}}function Cm(t){if(t===void 0)return"conflict";let[e]=mt(t,"outcome");if(e==="guarded")return"blocked";if(e==="wr\
itten"||e==="conflict")return e;throw Ar("the outcome of a write")}var dE=`SELECT query AS text, (extract(epoch FROM now() - query_start) * 1000)::text AS age,
  coalesce(wait_event, 'CPU') AS event
FROM pg_stat_activity
WHERE datname = current_database() AND state = 'active' AND wait_event_type IS DISTINCT FROM 'Client'`,mE=80,fE=1e3,pE=1e3,
hE=/^(?!08)\d\w{4}$/,yE=/^(42|0A)/;function gE(t,e){return hE.test(x(t))?!1:ne(t)?e>=pE:!0}var Ms=class{#e;#t=new Map;query;constructor(e,n){
this.#e=e,this.query=Tr(n,(r,o)=>this.#n(r,o))}async#n(e,n){let[r]=n;this.#t.size&&(await this.#r(),this.#o(r));let o=performance.
now();try{return await this.#e(e,n)}catch(s){let i=performance.now();throw gE(s,i-o)&&this.#t.set({text:e,key:r,sentAt:o,
failedAt:i},""),s}}async#r(){let e=[...this.#t.keys()],n=performance.now(),r=await this.#e(dE,[]).catch(s=>yE.test(x(s))?
[]:Promise.reject(s)),o=qn(r).map(s=>mt(s,"text","age","event").map(String));for(let s of e){let[i,a]=[n-s.failedAt,performance.
now()-s.sentAt+fE],c=s.text.slice(0,mE),[,,l]=o.find(([u="",d])=>u.includes(c)&&Number(d)>=i&&Number(d)<=a)??[];l?this.#t.
set(s,l):this.#t.delete(s)}}#o(e){let n=new Set([...this.#t.keys()].map(o=>o.key));if(n.size<2&&!n.has(e))return;let r=[
...this.#t.values()].find(Boolean)??"unknown";throw new w(`earlier statements timed out and are still running (wait even\
t: ${r})`,{hint:"Check the database's synchronous standbys and disk, and look for a transaction that has locked the lock\
 table"})}};var qs=Symbol.for("holdfast.ignoresErrors"),wE=Object.assign(()=>{},{[qs]:!0});function It(t){let e=ue(t);if(!e("off"))return;
let n=t,o=(e("listeners")?n.listeners("error"):[]).find(s=>qs in s)??wE;n.off("error",o).on("error",o)}function vm(t){if(qs in
t.emit)return;let e=t.emit.bind(t);function n(r,...o){try{return e(r,...o)}catch(s){if(!["error","errorMessage","end"].includes(
r))throw s;return!0}}t.emit=Object.assign(n,{[qs]:!0})}var Ba="holdfast:echo",EE=1500,bE=6e5,Fs="LISTEN receives no notifications on this connection",kE="Behind a transaction \
pooler, pass { wakeups: false } or connect the locks directly to PostgreSQL";function _m(t,e){return Pm(t,e,({onMessage:n,
onEnded:r})=>{let o=new t.Client(t.options);o.on("notification",({channel:a,payload:c})=>n(a,c)),o.on("error",r),o.on("e\
nd",()=>r(new Error("the connection was closed")));let s=o.connect().then(()=>o.unref?.()),i=a=>c=>(s=s.then(()=>o.query(
`${a} "${c.replaceAll('"','""')}"`)),s);return{opened:s,subscribe:i("LISTEN"),unsubscribe:i("UNLISTEN"),close:()=>{o.end().
catch(()=>{})}}})}function Lm(t,e){return Pm(t,e,({onMessage:n})=>{let r=new Map;async function o(s){let i=r.get(s);r.delete(
s),await(await i)?.unlisten()}return{opened:Promise.resolve(),subscribe(s){let i=!1;function a(){i&&n(s,""),i=!0}let c=t.
listen(s,l=>n(s,l),a);return r.set(s,c),c},unsubscribe:o,close:()=>{Promise.allSettled([...r.keys()].map(o))}}})}function Pm(t,e,n){
let r=0;return ls(t,({onMessage:s,onEnded:i})=>{if(Date.now()<r)throw new Error(Fs);let a=()=>{},c=new Promise(d=>{a=d}),
l=n({onEnded:i,onMessage(d,m){d!==Ba?s(d,m):m&&a()}});async function u(){await l.opened,await l.subscribe(Ba),await e(`N\
OTIFY "${Ba}", 'echo'`,[]),await D(c,EE).catch(()=>{throw r=Date.now()+bE,new Error(Fs)})}return{...l,opened:u(),close(){
a(),l.close()}}},{isRefusal:s=>s===Fs,hintFor:s=>s===Fs?kE:"Check that PostgreSQL accepts another connection from this h\
ost"})}var Nm=1e4,RE='Check that the database is running, and give the pool "pgOptions" from holdfast/database. Without their "\
connectionTimeoutMillis", it can stay stuck after a failover',SE=/26000|42P05|0A000/,Im=t=>Object(t).rows??t;function Dm(t){
It(t);let e=new Map,n=t.options?.query_timeout??Nm,r=async(a,c)=>{if(e&&!e.has(a)){let l=[...a].reduce((u,d)=>(u*31+d.charCodeAt(
0))%281474976710656,0);e.set(a,`holdfast_${l.toString(36)}`)}try{return(await t.query({name:e?.get(a),text:a,values:c,query_timeout:n})).
rows}catch(l){if(!SE.test(x(l)))throw l;return e=void 0,(await t.query({text:a,values:c,query_timeout:n})).rows}},o=t.options?.
max,{query:s}=new Ms(r,o??1/0),i=t.options?.connectionTimeoutMillis?void 0:RE;return{dialect:"postgres",query:s,sharesProcess:!0,
connections:o,advice:i,wakeups:_m(t,s)}}function Mm(t){return{dialect:"postgres",query:Ns($s(t).query),sharesProcess:!0}}
function qm(t){let e=!1,n=async(o,s)=>{try{let i=t.unsafe(o,s,{prepare:s.length>0});return e=ue(i)("execute"),await i}catch(i){
throw ne(i)&&await new Promise(a=>setTimeout(a,1)),i}},r=t.listen&&Lm(t,n);return{dialect:"postgres",query:n,sharesProcess:!0,
connections:t.options?.max,wakeups:r,get hidesRepeats(){return!e}}}function Fm(t){return{dialect:"postgres",query:(n,r)=>Xo(
Nm,o=>t.query(kr(n),r,{fetchOptions:{...ms(),signal:o}}).then(Im)),hidesRepeats:!0}}function $m(t){return{dialect:"postg\
res",query:Is($s(t).query)}}function Um(t){let e="createQueryRunner"in t?t:t.manager?.dataSource??t.manager?.connection;
if(!e||!/postgres/.test(e.options.type))throw new TypeError(`database() supports TypeORM only with PostgreSQL. For SQLit\
e, ${In}.`);return{dialect:"postgres",query:async(r,o)=>{let s=e.createQueryRunner();return s.query(r,o).finally(()=>s.release())},
sharesProcess:!0,connections:e.options.poolSize??10}}function $s(t){return It(t),{dialect:"postgres",query:Ve(t,async(n,r)=>Im(
await t.query(n,r))),hidesRepeats:!0}}var Wa=({reservedAt:t})=>Math.abs(t),Hm=({reservedAt:t})=>t<0;function jm(t){if(t.reservedAt===0)return!1;let e=t.time/1e3-
Wa(t);return Math.abs(e)<1e3}var Fn="holdfast_locks",Bm="holdfast.locks";var OE={1:"SQLITE_ERROR",11:"SQLITE_CORRUPT",13:"SQLITE_FULL",19:"SQLITE_CONSTRAINT",20:"SQLITE_MISMATCH",23:"SQLITE_AUT\
H"},Wm=/SQLITE_BUSY|database (table )?is locked/,AE=[[/file is not a database/,"Check the database name"],[/no such column/,
Q.otherTable],[/TOOBIG|too big/,Sn,"too-large"],[/readonly database/,"Open the file for writing"],[/database (connection )?is not open|CLIENT_CLOSED|Client is closed/,
Q.closed],[Wm,"Another connection is writing to this file. Keep its transactions short","transient"],[/D1 DB is overloaded/,
"Send fewer queries to this database","transient"],[/free tier daily/,"Wait until midnight UTC or upgrade to the paid pl\
an","permanent"],[Rn.pattern,Rn.hint,"permanent"],[/maximum (DB size|account storage)|\bSQLITE_FULL/,"Delete some data o\
r raise the storage limit","permanent"],..._s,[/^BLOCKED /,Q.quotas,"transient"],[/\b(SQLITE_(CONSTRAINT\w*|MISMATCH|AUTH)|SQL_(PARSE|INPUT)_ERROR)\b/,
Nt("SQLite"),"permanent"],[/\bSQLITE_ERROR\b/,Nt("SQLite"),"transient"],[/\bSQLITE_CORRUPT/,"If this persists, keep a co\
py of the database files, because a restore discards newer writes. Then restore a backup","transient"]],Ga=t=>Pe(t,OE[Object(
t).errcode%256]),Us={isBusy:t=>Wm.test(Ga(t)),isMissing:t=>/no such table/.test(Ga(t)),explain:t=>Dn(t,AE,Ga(t))};var xr="CAST((julianday('now') - 2440587.5) * 86400000 + 0.5 AS integer)",vr=t=>`CAST(x'${Mn(t)}' AS text)`;function Gm(t=Fn){
if(!/^[a-z_][a-z\d_]*$/.test(t))throw new TypeError(`database(): table may only contain lowercase letters, digits and _,\
 but got ${Vt(t)}.`);let e=`"${t}"`,n=[`CREATE TABLE IF NOT EXISTS ${e} (
  key text PRIMARY KEY,
  version integer NOT NULL CONSTRAINT "this lease is not the last one of its lock" CHECK (
    version > 0
  ),
  revision integer NOT NULL,
  fence integer NOT NULL,
  expires integer NOT NULL,
  lives integer NOT NULL,
  state text NOT NULL
)`,`CREATE INDEX IF NOT EXISTS "${t}_lives" ON ${e} (lives)`],r="version, revision, fence, expires, lives, state",o="RET\
URNING 'written' AS outcome",s=`INSERT INTO ${e} (${r}, key) VALUES (?, 0, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING ${o}`,i=d=>`\
UPDATE ${e} SET ${d} WHERE key = ? AND version = ? AND revision = ? ${o}`,a=i(`(${r}) = (?, 0, ?, ?, ?, ?)`),c=i("(versi\
on, revision, fence, expires, state) = (?, 0, ?, ?, ?)"),l=d=>`CAST(CAST(coalesce(${d}, 0) AS integer) AS text) AS ${d}`,
u=`CAST(${xr} * 1000 AS text) AS time, ${l("version")}, ${l("revision")},
  ${l("fence")}, coalesce(state, '{}') AS state, 0 AS applied, ${l("lives")}`;return{errors:Us,schema:`${n.join(`;
`)};
`,createSql:n,readSql:`SELECT ${u} FROM (SELECT 1) LEFT JOIN ${e} ON key = ?`,onPrimary:d=>d,reserve:d=>{let[m,f]=d==="p\
reempting"?["-","OR revision > 0"]:["",""];return`UPDATE ${e} SET revision = ${m}${xr}
WHERE key = ? AND (abs(${xr} - abs(revision)) >= ${1e3} ${f}) RETURNING ${u}`},write:(d,{from:m,version:f,fence:h,expires:p,
lives:y,state:g})=>{let k=!!m.version&&m.lives===y,I=[f,h,p,...k?[]:[y],JSON.stringify(g),d].map(String);return m.version?
[k?c:a,[...I,`${m.version}`,`${m.reservedAt}`]]:[s,I]},listSql:`SELECT key FROM ${e} WHERE instr(key, ?) = 1 AND expires\
 >= ${xr}`,sweepSql:`DELETE FROM ${e} WHERE key IN (SELECT key FROM ${e} WHERE lives < ${xr} LIMIT 100)`,guard:({keys:d,
fence:m})=>`INSERT INTO ${e} (key, ${r})
SELECT '', 0, 0, 0, 0, 0, '' FROM (SELECT 1 UNION ALL SELECT 2) WHERE ${d.length} >
(SELECT count(*) FROM ${e} WHERE key IN (${d.map(vr).join(", ")}) AND fence = ${m})`}}var $n=t=>t.startsWith("SELECT"),Un=t=>({dialect:"sqlite",query:Is(t),sharesProcess:!0});function Hs(t,e){let n=t.prepare(
e);if(!Object(n).then)return n;throw Promise.resolve(n).catch(()=>{}),O("this client prepares statements asynchronously",
`For libSQL, use @libsql/client. Otherwise, ${In}`)}var js=(t,[...e])=>t.replace(/\?/g,()=>vr(e.shift()));async function Bs(t,e){
return await Ka(t,e,"changes() > 0")?[{outcome:"written"}]:[]}async function Ka(t,e,n){try{return await t(`${e}; SELECT \
abs((1 << 63) + (${n}))`),!0}catch(r){if(/integer overflow/.test(`${r}`))return!1;throw r}}function Km(t){let e=0;return{dialect:"sqlite",query:async(r,o)=>{try{return await t(kr(r),o)}catch(s){if(ne(s)||T(s).situation===
"rate-limited")throw s;return $n(r)||e++,t(kr(r),o)}},countRepeats:()=>e,hidesRepeats:!vn()}}function xE(t){try{t.finalize?.()}catch{}}
function Qm(t){let e="unsafeHandle"in t;return Un(Ve(t,(n,r)=>{let o=Hs(t,n);try{return r.length?o.all(...r):[o.run()]}catch(s){
throw e&&xE(o),s}}))}function Vm(t){return Un(Ve(t,(e,n)=>t.all(e,n)))}function Ym(t){let e=Km((n,r)=>t.all(n,r));return{
...e,query:Ve(t,e.query)}}function Xm(t){return{...Km(async(n,r)=>(await t.execute({sql:n,args:r})).rows),hidesRepeats:!0}}
function Qa(t){let e=(n,r)=>t.prepare(n).bind(...r);return{dialect:"sqlite",isBinding:!0,query:async(n,r)=>(await e(n,r).
all()).results}}function zm(t){let{query:e}=Qa(t);async function n(r,o){let[s]=/"\w+"/.exec(r)??[],i=[t.prepare(`DELETE \
FROM ${s} WHERE 0`),t.prepare(r).bind(...o)];return(await t.batch(i))[1]?.results}return{dialect:"sqlite",isBinding:!0,query:(r,o)=>($n(
r)?n:e)(r,o)}}function Jm(t){async function e(n){try{return await t.unsafe(`BEGIN; COMMIT; ${n}`)}catch(r){throw/within a transaction/.
test(`${r}`)?$a():r}}return Un(async(n,r)=>$n(n)?(await e("SELECT 1"),t.unsafe(n,r)):Bs(e,js(n,r)))}var Zm="SELECT count(*) FROM sqlite_master";function ef(t){async function e(n,r){await t.executeMultiple(Zm);try{return(await t.
execute({sql:n,args:r})).rows}catch(o){throw Us.isBusy(o)&&await t.reconnect?.(),o}}return nf(t,e,n=>t.executeMultiple(n))}
function tf(t){function e(o){if(!t.open)throw new Error("the database is not open");try{return o()}finally{t.inTransaction&&
t.exec("ROLLBACK")}}let n=Ve(t,(o,s)=>e(()=>{let i=Hs(t,o);return t.exec(`BEGIN; ${Zm}`),i.all(...s)})),r=Ve(t,o=>e(()=>t.
exec(o)));return nf(t,n,o=>r(o,[]))}function nf(t,e,n){let r;return Un(Ns(async(o,s)=>(r??=await vE(t,e,n),$n(o)?(r&&await t.
sync?.(),e(o,s)):Bs(n,`BEGIN IMMEDIATE; ${js(o,s)}; COMMIT`))))}async function vE(t,e,n){try{if(!t.sync)return!1;await t.
sync()}catch(s){if(/sync.{0,4}not.?supported/i.test(`${s}`))return!1;throw s}let r="SELECT file FROM pragma_database_lis\
t WHERE name = 'main'",[o]=await e(r,[]);if(await Ka(n,"BEGIN IMMEDIATE; COMMIT",`(${r}) <> ${vr(o.file)}`))return!0;throw O(
"this embedded replica is in offline mode, so it writes to its own copy",'Give the locks a client for the primary: creat\
eClient({ url: "libsql://\u2026" })')}var rf="createPool({ ...mysql2Options, uri }) from mysql2",Lr=`Give the locks a client of their own, such as new Pool({ \
...pgOptions, connectionString }) from pg, or ${rf}`,_E=`supports MySQL only through a mysql2 pool. Pass ${rf}, or Drizz\
le's db.$client if it is one`;function of(t){let e=xm(t);if(e)return Am(e);let n=LE(t);if(n)throw new TypeError(`databas\
e() ${n}.`);let r=t,o=ue(t),{protocol:s,options:i}=Object(t);if(o("prepare","syncUntil"))return tf(r);if(o("executeMulti\
ple")&&s==="file")return ef(r);if(o("prepare","all","batch"))return o("reconnect")?_r(Ym(r),t,"all"):Vm(r);if(o("prepare",
"batch","getBookmark"))return _r(zm(r),t,"prepare");if(o("prepare","batch")&&!o("pragma"))return _r(Qa(r),t,"prepare");if(o(
"prepare"))return Qm(r);if(o("execute","batch"))return Xm(r);if(o("begin","unsafe"))return i?.adapter==="sqlite"?Jm(r):qm(
r);if(o("query","createQueryBuilder"))return Um(r);if(o("query","Client"))return _r(Dm(r),t,"query");if(o("query","escap\
eLiteral"))return _r(Mm(r),t,"query");if(o("query","unsafe","transaction"))return Fm(r);if(o("query","execProtocol"))return $m(
r);if(o("query"))return $s(r);throw new TypeError(`database() expects a supported PostgreSQL, MySQL or SQLite client. ${Lr}\
.`)}function _r(t,e,n){return{...t,get hidesRepeats(){return t.hidesRepeats||!_t(e,n)}}}function LE(t){let e=ue(t);if(t===
void 0)return"got undefined instead of a client. In a Worker, check the name of the D1 binding";if(typeof t=="string")return`\
expects a PostgreSQL, MySQL or SQLite client, not a URL. ${Lr}`;let{adapter:n,type:r}=Object(Object(t).options);if(e("es\
capeId")||e("getConnection","of")||/mysql|mariadb/.test(n??r))return _E;if(e("collection"))return'does not support Mongo\
DB. Use mongodb() from "holdfast/mongodb"';if(e("authenticate"))return`does not support Sequelize. ${Lr}`;if(e("parallel\
ize")||e("getDatabaseInstance"))return`does not support the sqlite3 package. Instead, ${In}`;if(e("prepare","push","pull"))
return"does not support @tursodatabase/sync, which writes to a local copy. Use @tursodatabase/serverless";if(e("prepare",
"pragma","sync")&&!e("syncUntil"))return"does not support this version of libsql, which can lose a lock once the file ha\
s been busy. Upgrade to 0.5 or later";if(e("savepoint")||e("rollback")||e("release")||e("prepare","all","batch")&&!e("cl\
ose"))return`does not accept a transaction or a pooled connection. ${Lr}`;if(e("select")||e("selectFrom")||e("$transacti\
on")||Ps(t))return`does not accept a query builder, which is only for store.transaction(). ${Lr}`}var Oe=t=>t.replace(/[%\0]/g,encodeURIComponent),sf=t=>t.replace(/%(25|00)/g,decodeURIComponent);function Va(t){let e=al(t);if(typeof t?.release!="function"&&S("lease",t,"a lease from request, acquire or restore"),!e)
throw new E(`This lease was created by another version of holdfast. ${me}.`);if(e.isOfQuorum)throw new E("A quorum lease\
 cannot be guarded. Acquire the lock in this database alone.",{lockName:t.name});let n=ce(e.token);if(n>1&&n<1/0)throw new E(
'A lease with a "limit" cannot be guarded. Acquire the lock exclusively, or with mode: "shared" and no limit.',{lockName:t.
name});let{name:r,names:o=[r],fence:s}=t,i=e.keys.lock.slice(0,-e.keys.name.length);return{keys:o.map(a=>Oe(i+a)).sort(),
name:r,names:o,fence:s,ttl:e.ttl}}var df="TIMESTAMPDIFF(MICROSECOND, '1970-01-01', coalesce(UTC_TIMESTAMP(6), NOW()))",Ws=`(${df} DIV 1000)`,Gs="UNHEX(SHA\
2(?, 256))",af="/*M! SET STATEMENT max_statement_time = 5 FOR */ SELECT /*+ MAX_EXECUTION_TIME(5000) */",cf="LIMIT 42949\
67295",lf=t=>`\`${t.replaceAll("`","``")}\``,uf=t=>`CREATE TABLE IF NOT EXISTS ${t} (
  id binary(32) PRIMARY KEY,
  name longblob NOT NULL,
  version bigint NOT NULL,
  revision bigint NOT NULL,
  fence bigint NOT NULL,
  expires bigint NOT NULL,
  lives bigint NOT NULL,
  state longblob NOT NULL,
  INDEX (lives)
) ENGINE = InnoDB`;function mf(t=Fn,e){if(!/^([a-z_][a-z\d_]*\.)?[a-z_][a-z\d_]*$/.test(t))throw new TypeError(`database\
(): table must be "table" or "database.table" in lowercase, but got ${Vt(t)}.`);let n=t.split(".").map(lf).join("."),r=e&&
!t.includes(".")?`${lf(e)}.${n}`:n;return{errors:Rm,mustReadFirst:!0,schema:`${uf(n)};
`,createSql:[uf(r)],readSql:`${af} ${df} AS time, coalesce(version, 0) AS version, coalesce(revision, 0) AS revision,
  coalesce(fence, 0) AS fence, coalesce(state, '{}') AS state, 0 AS applied
FROM (SELECT 1) AS one LEFT JOIN ${r} ON id = ${Gs} ${cf}`,listSql:`SELECT name AS \`key\` FROM ${r} WHERE instr(name, ?\
) = 1 AND expires >= ${Ws} ${cf}`,onPrimary:o=>o.startsWith(af)?`${o.replace(`
FROM`,`, @@read_only AS read_only, @@innodb_read_only AS innodb_read_only
FROM`)} FOR UPDATE`:o,reserve:o=>{let[s,i]=o==="preempting"?["-","OR revision > 0"]:["",""];return`UPDATE ${r} SET revis\
ion = ${s}${Ws}
WHERE id = ${Gs} AND (abs(${Ws} - abs(revision)) >= ${1e3} ${i})`},write:(o,{from:s,version:i,fence:a,expires:c,lives:l,
state:u})=>{let d=`SET version = ${i}, revision = 0, fence = ${a}, expires = ${c}, lives = ${l}, state = ?`,m=JSON.stringify(
u);if(!s.version)return[`INSERT INTO ${r} ${d}, id = ${Gs}, name = ?`,[m,o,o]];let f=`version = ${s.version} AND revisio\
n = ${s.reservedAt}`;return[`UPDATE ${r} ${d} WHERE id = ${Gs} AND ${f}`,[m,o]]},sweepSql:`DELETE FROM ${r} WHERE lives \
< ${Ws} ORDER BY lives, id LIMIT 100`,guard({name:o}){throw new E("Guarded transactions are not supported in MySQL. Comp\
are lease.fence in your own UPDATE instead.",{lockName:o})}}}var pf="this role USAGE on the schema, and SELECT, INSERT, UPDATE and DELETE on the lock table",ff="Check the database n\
ame and the pooler's settings",PE=[[/^28\w+ .*pg_hba/,"Enable TLS in the client if the server requires it, or check the \
username and pg_hba.conf"],[/^28\w+ |SASL/,Q.login],[/^3D000/,"Check the database name"],[/^42501 .*row-level/,"Create a\
 policy that gives only this role access to every row of the lock table"],[/^42501 .*permission denied for database/,"Gr\
ant this role CONNECT on the database"],[/^42501/,`Grant ${pf}`],[/^42703/,Q.otherTable],[/^22P05/,"Use only characters \
from the database's encoding in lock names"],[/^HF005/,"Connect only to the coordinator"],[/^54000/,Sn,"too-large"],[/after calling end|^CONNECTION_ENDED/,
Q.closed],[/^25006/,"Connect to the primary, because a replica cannot grant locks","transient"],[/^53300/,Q.connections,
"transient"],[/^08P01 no such database/,ff,"permanent"],[/^08P01 (no such user|.*authentication failed)/i,Q.login,"perma\
nent"],[/^08P01 SSL required/,"Enable TLS in the client","permanent"],[/^08P01 unsupported startup|^(42704|22023|55P02) .*parameter/,
"Check the connection parameters","permanent"],..._s,[/^08P01 bouncer config error/,ff,"transient"],[/tenant.*user.*not found/i,
Q.login,"transient"],[/^(23505|3F000|42P0[135]) |^0A000 .*(cached plan|during recovery)/,"Try again later","transient"],
[/^(0A|2[23]|3F|42|54)\w{3} /,Nt("PostgreSQL"),"permanent"]],NE={HF003:"on each subscriber first, and then here",42501:"\
as a role that has permission"},hf={isBusy:t=>/^(40001|40P01)$/.test(x(t)),isMissing:t=>/^(42P01|3F000)$/.test(x(t)),isWriteRefused:t=>/^(25006|42501)$/.
test(x(t)),isCreatedByAnother:t=>/^(23505|42P06|42P07|42710)$/.test(x(t)),creationRefusal(t,e){let n=NE[x(t)];if(n)return O(
_(t),`Create the lock table ${n}:

${e}
Then grant ${pf}`)},explain:t=>Dn(t,PE)};function yf(t){try{return/^(25P03|CONNECTION_CLOSED|DRIVER\.NOT_CONNECTED) |is not queryable/.
test(Pe(t))}catch{return!1}}var ft="(extract(epoch FROM greatest(now(), clock_timestamp())) * 1000000)::bigint",Ne="floor(extract(epoch FROM greates\
t(now(), statement_timestamp())) * 1000)::bigint",Dt="version, revision, fence, expires, lives, state",Mt=(t,e="false")=>`${t}\
::text AS time, coalesce(version, 0)::text AS version, coalesce(revision, 0)::text AS revision,
  coalesce(fence, 0)::text AS fence, coalesce(state, '{}') AS state, (${e})::int::text AS applied`,Hn=t=>`abs(${t} - abs\
(revision)) < ${1e3}`,Pr="set_config('synchronous_commit', 'off', true)",Nr="CASE WHEN current_setting('synchronous_comm\
it') = 'off' THEN set_config('synchronous_commit', 'on', true) END",Ya=1752132708,IE=t=>`holdfast ${t} `,qt=({name:t},e)=>`\
hashtextextended('${IE(t)}' || ${e}, 0)`,DE=t=>`\\u${t.charCodeAt(0).toString(16).padStart(4,"0")}`,jn=t=>JSON.stringify(
t).replace(/[^\0-~].{0,4096}/gs,e=>e.replace(/[^\0-~]/g,DE)),gf="has_table_privilege(to_regclass('pg_catalog.pg_dist_loc\
al_group'), 'SELECT')",wf="EXISTS (SELECT FROM pg_catalog.pg_dist_local_group WHERE groupid <> 0)";var ME=`^[{]"${X}":[[]"[0-9]{${fe}}[+][^"]*",[0-9]+]}$`,qE=500,FE=4;function Ef(t){let{quotedName:e}=t,[n,r,o,s]=["$2::t\
ext","$3::text","$4::text::bigint","$5::text::bigint"],i=`WITH seen AS (
  SELECT time, time / 1000 AS now, version, revision, fence, state, split_part(coalesce(state, ''), '"', ${FE}) AS recor\
d
  FROM (SELECT ${ft} AS time OFFSET 0) AS clock LEFT JOIN ${e} AS stored ON key = $1::text),
acquired AS (
  INSERT INTO ${e} AS stored (key, ${Dt})
  SELECT $1::text, time, 0, time, now + ${o}, (now + ${s} + ${3599999}) / ${36e5} * ${36e5},
    format('{"${X}":["%s+%s%s",%s],"":[%s,%s]}',
      time, ${r}, translate(substr(record, ${fe+1}, ${pe}), '+', '.'), now + ${s},
      ${n}, now + ${o})
  FROM seen
  WHERE CASE
    WHEN ${Hn("now")} OR left(state, ${qE}) !~ '${ME}' THEN false
    WHEN time <= greatest(version, ('0' || left(record, ${fe}))::bigint) THEN false
    WHEN strpos(record, ${r}) > 0 THEN false
    ELSE pg_try_advisory_xact_lock(${qt(t,"$1::text")}) END
  ON CONFLICT (key) DO UPDATE SET (${Dt}) = (${Dt.replace(/\w+/g,"excluded.$&")})
    WHERE (stored.version, stored.revision) = (SELECT version, revision FROM seen)
  RETURNING ${Nr})
SELECT ${Mt("time","EXISTS (SELECT FROM acquired)")} FROM seen`,a=`format(',"":[%s,%s]', ${n}, expires)`,c=`WITH release\
d AS (
  UPDATE ${e}
  SET version = greatest(version + 1, ${ft}), revision = 0, expires = 0, state = replace(state, ${a}, '')
  WHERE key = $1::text AND NOT ${Hn(Ne)}
    AND expires >= ${Ne} AND strpos(state, ${a}) > 0 AND strpos(state, '"${z}":') = 0
  RETURNING ${Pr})
SELECT ${Mt(ft,"EXISTS (SELECT FROM released)")} FROM (SELECT) AS one LEFT JOIN ${e} AS stored ON key = $1::text`,l=d=>`\
format('"":[%s,%s]', ${n}, ${d})`,u=`WITH clock AS (
  SELECT time, time / 1000 AS now, time / 1000 + $3::text::bigint AS until FROM (SELECT ${ft} AS time OFFSET 0) AS once)\
,
extended AS (
  UPDATE ${e} AS stored
  SET version = greatest(version + 1, time), revision = 0, expires = until,
    lives = greatest(lives, (until + ${3599999}) / ${36e5} * ${36e5}),
    state = replace(state, ${l("expires")}, ${l("until")})
  FROM clock
  WHERE key = $1::text AND expires < until AND expires >= now AND strpos(state, ${l("expires")}) > 0
    AND (until - expires >= ${1e3} OR NOT ${Hn("now")})
  RETURNING ${Nr})
SELECT ${Mt("time","EXISTS (SELECT FROM extended)")} FROM clock LEFT JOIN ${e} AS stored ON key = $1::text`;return(d,{name:m,
args:f})=>{if(m==="acquire"||m==="queue-acquire")return $E(i,d,f);if(m==="extend")return UE(u,d,f);if(m==="release"||m===
"queue-release")return HE(c,d,f)}}function $E(t,e,n){let{token:r,ttl:o,recordTtl:s,waited:i,wantsTimeLeft:a,address:c,entryTtl:l,
fair:u,...d}={...W("acquire",n),...W("queue-acquire",n)};if(!s||i)return;let m=[e,jn(r),F(r),o,s];return{statement:[t,m],
reply:f=>b("granted",Number(o),`${f}`)}}function UE(t,e,n){let{token:r,ttl:o,...s}=W("extend",n);if(o)return{statement:[
t,[e,jn(r),o]],reply:()=>b("held",Number(o))}}function HE(t,e,n){let{token:r,keepFor:o,recordTtl:s,address:i,nextToken:a,
nextTtl:c,...l}={...W("release",n),...W("queue-release",n)};if(!(o!=="0"||bt(r)))return{statement:[t,[e,jn(r)]],reply:()=>b(
"freed")}}var Ft="",jE=(t="")=>Kt(t)?"":Me(t),ht=class{queueSlack=100;now;#e;#t;#n;#r;#o;#s=[];#i;#a={};#c=new Map;constructor(e,n){
this.#e=e,this.#t=n,this.#n=n.time,this.now=Math.floor(n.time/1e3),this.#r=n.fence,this.#o=new Map(Object.entries(n.state));
let r=this.#o.get(X);if(r){let[o,s]=r;this.#o.set(X,[o,Math.max(s,this.now)])}}get isChanged(){return this.#f(),!!this.#i}touch(){
this.#i!=="grant"&&(this.#i="durable")}get isHeld(){return!!this.#u(Ft)}run(e){let n=this.#m(),r=e(this),o=this.#m(),s=o.
fence>n.fence,i=!!o.holder&&o.holder!==n.holder;return(s||i)&&(this.#i="grant",this.#r=s?o.fence:0),{reply:r}}runUnlessItGrants(e,n={}){
this.#f();let r=this.#l();this.#a=n;let o=this.run(e);if(this.#f(),this.#a={},this.#i!=="grant")return o;r()}#l(){let e=new Map(
this.#o),n=[...this.#s],r=this.#i,o=this.#r;return()=>{this.#o=e,this.#s=n,this.#i=r,this.#r=o}}change(){this.#f();let e=[
...this.#o].filter(([r])=>this.#u(r)),n=e.map(([r,[o,s]])=>s);return{from:this.#t,version:Math.max(this.#t.version+1,this.#n),
fence:this.#r,expires:this.#u(Ft)?.expires??0,lives:Math.ceil(Math.max(this.now,...n)/36e5)*36e5,state:Object.fromEntries(
e),kind:this.#i??"lazy",messages:this.#s}}#m(){return{holder:jE(this.#u(Ft)?.value),fence:Number(K(this.#u(X)?.value).lastFence)}}#u(e){
let n=this.#a[e]??this.#o.get(e);if(!n)return;let[r,o]=n;return this.now<=o?{value:r,expires:o}:void 0}#d(e){return e?.slice(
0,-this.#e.length)??"none"}time(){return this.#n++}get(e){return this.#u(this.#d(e))?.value}set(e,n,r){if(this.get(e)===
n&&this.pttl(e)===r)return;let o=this.#d(e);this.#o.set(o,[n,this.now+r]),o!==z&&this.touch(),this.#i??="lazy"}getSorted(e){
let n=this.#c.get(e)??{value:new ut(this.get(e))};return this.#c.set(e,n),n.value}setSorted(e,n,r){this.#c.set(e,{value:n,
px:r})}#f(){let e=[...this.#c];this.#c.clear();for(let[n,{value:r,px:o}]of e)o!==void 0&&this.set(n,JSON.stringify(r),o)}delete(e){
this.#c.delete(e),this.#o.delete(this.#d(e))&&(this.#i??="lazy")}pttl(e){let n=this.#u(this.#d(e));return this.#c.get(e)?.
px??(n?n.expires-this.now:-2)}prolong(e,n){let r=this.get(e);r!==void 0&&n>this.pttl(e)&&this.set(e,r,n)}keys(){return[...this.#o.
keys()].filter(e=>this.#u(e)).map(e=>e+this.#e)}publish(e,n){this.#s.push([e,n]),this.#i??="lazy"}};var Xa="stalled:",BE=100,WE={token:"",recordTtl:"",address:""};async function bf(t,e,n){let{lock:r,steps:o,row:s,isReserved:i}=n,
a=new ht(r,s);if(!i){s.version||await t.write(r,a.change());return}let{state:c=s.state,hasTerminated:l=!1}=a.isHeld?{}:await KE(
t,e,n),u=new ht(r,{...s,state:c,fence:0}),d=l?void 0:o.map(({script:m})=>GE(u,r,m));return await t.write(r,u.change())===
"written"?d:void 0}function kf({kind:t,state:e}){let{[Xa]:n,...r}=e;return t==="grant"?r:e}function GE(t,e,n){let r=t.runUnlessItGrants(
n);if(r)return r;let o=t.isHeld,s=t.runUnlessItGrants(n,o?{[z]:["",0]}:{[Ft]:[".",t.now+BE]});if(o&&!t.isHeld){let i=new dt(
t,[e,X+e,z+e],WE);i.wake(i.first())}return s??{error:QE()}}async function KE(t,e,{lock:n,row:r}){let o=Math.floor(r.time/
1e3),{[Xa]:s,...i}=r.state,a=JSON.parse(s?.[0]??"{}"),c={},l=!1;for(let u of await t.sendIfAllowed(e.blockers,[Oe(n)])){
let[d="",m,f]=mt(u,"progress","stalled","ttl").map(String),h=a[d]??o-Number(m);c[d]=h,o-h>Number(f)&&(await t.sendIfAllowed(
e.terminate,[Oe(n),d])).length&&(l=!0)}return Object.keys(c).length&&(i[Xa]=[JSON.stringify(c),o+48*36e5]),{state:i,hasTerminated:l}}
function QE(){return new w("the holder is in a guarded transaction",{hint:"It cannot start another one, so retry once it\
s open transactions have ended, or terminate their connections",kind:"blocked"})}var Rf="HF002",za="HF002",Ir="25P02";function Sf(t){let{code:e,message:n}=Object(t);return e===Ir?!0:typeof n=="string"&&
n.startsWith("Transaction query already complete")}function Bn(){let t="This transaction has ended. Await every statemen\
t inside the callback and remove any COMMIT or ROLLBACK, or run the statements under the lock without transaction().";return Object.
assign(new Error(t),{code:za})}function yt(t){return new Error("PostgreSQL rolled the transaction back because a stateme\
nt in it failed. Await every statement, and do not catch that error inside the callback. To continue after an error, run\
 that statement in a savepoint.",t)}var Tf="Throw an error to roll back, or use a savepoint to undo only some statements\
.";function Of(){return new Error(`A ROLLBACK in the callback undid the whole transaction, so nothing was committed. Pos\
tgreSQL ignores a nested BEGIN. ${Tf}`)}function Af(){return new Error(`A COMMIT or ROLLBACK in the callback's SQL ended\
 the guarded transaction, and what followed it ran unguarded. Some writes may be committed, so check them before you ret\
ry. Remove that statement, or run that SQL under the lock without transaction(). ${Tf} RESET ALL also causes this error,\
 but then everything was rolled back. Reset each setting by name instead.`)}function xf(){return new Error("The callback\
 returned no promise, so the transaction was rolled back. With Knex, return the chain of statements, or await them in an\
 async callback.")}function Cf(t,e){return new Error(`The transaction lost its connection, probably because it was idle \
for the lease's TTL (${t} ms). Call slow services before the transaction, or increase "ttl".`,{cause:e})}var vf="holdfast.guarded",Ks=`SELECT current_setting('${vf}')::int`,VE=`BEGIN EXECUTE 'DO ''BEGIN COMMIT; END'''; EXCEPT\
ION WHEN invalid_transaction_termination THEN inside = SQLERRM; END;
BEGIN COMMIT; EXCEPTION WHEN invalid_transaction_termination THEN here = SQLERRM; END;
IF here <> inside THEN
  RAISE USING ERRCODE = '${Rf}', MESSAGE = 'No transaction is open on this connection. Run the guard in the transaction \
that it guards';
END IF;`,YE=`IF pg_is_in_recovery() THEN
  RAISE USING ERRCODE = '25006', MESSAGE = 'A transaction on a standby cannot be guarded. Run it on the primary';
END IF;`,XE=`FOREACH setting IN ARRAY ARRAY['idle_in_transaction_session_timeout', 'client_connection_check_interval'] L\
OOP
    EXIT WHEN version() LIKE '%emscripten%';
    BEGIN
      IF CAST(current_setting(setting) AS interval) NOT BETWEEN interval '1 ms' AND ttl * interval '1 ms' THEN
        PERFORM set_config(setting, ttl::text, true);
      END IF;
    EXCEPTION WHEN undefined_object OR invalid_parameter_value THEN NULL; END;
  END LOOP;`;function _f(t){let{name:e,quotedName:n}=t,r=`FROM ${n} AS stored WHERE key = ANY (keys)`,o=`IF current_sett\
ing('transaction_isolation') <> 'read committed' THEN
    BEGIN PERFORM ${r} FOR SHARE; RAISE SQLSTATE 'HF100'; EXCEPTION WHEN SQLSTATE 'HF100' THEN NULL; END;
  END IF;`,s=`DO $holdfast$ DECLARE
lease json; keys text[]; ttl int; inside text; here text; setting text; seqscan text = current_setting('enable_seqscan')\
;
BEGIN
${VE}
${YE}
IF to_regclass('${n}') IS NULL THEN
  RAISE USING ERRCODE = '42P01', MESSAGE = 'The lock table ${e} does not exist. Check that this is the database of the l\
ocks, and that no migration tool dropped the table';
END IF;
PERFORM set_config('${vf}', '1', true), set_config('enable_seqscan', 'off', true);
FOR lease IN SELECT convert_from(decode(split_part(part, ' ', 1), 'hex'), 'UTF8')
  FROM unnest((string_to_array(current_query(), '/*' || ' lease in ${e}: '))[2:]) AS part
LOOP
  keys = ARRAY(SELECT json_array_elements_text(lease->'keys'));
  ttl = lease->>'ttl';
  ${XE}
  PERFORM pg_try_advisory_xact_lock_shared(${Ya}, ttl);
  PERFORM pg_advisory_xact_lock_shared(${qt(t,"key")}) FROM unnest(keys) AS key;
  ${o}
  IF (SELECT count(*) ${r} AND fence = (lease->>'fence')::bigint) < cardinality(keys) THEN
    RAISE USING ERRCODE = 'HF001', MESSAGE = lease->>'refusal';
  END IF;
END LOOP;
IF NOT FOUND THEN
  RAISE USING ERRCODE = 'HF004', MESSAGE = 'The comment after the guard was removed. Send the guard to PostgreSQL unchan\
ged';
END IF;
PERFORM set_config('enable_seqscan', seqscan, true);
END $holdfast$`,i="FROM pg_locks WHERE pid = session.pid AND locktype = 'advisory' AND granted",a=`SELECT concat_ws(' ',\
 pid, extract(epoch FROM state_change), bytes_processed) AS progress,
  CASE WHEN wait_event = 'ClientRead' AND bytes_processed IS NULL
    THEN extract(epoch FROM statement_timestamp() - state_change) * 1000 ELSE 0 END::text AS stalled,
  ttl::text, pid
FROM pg_stat_activity AS session LEFT JOIN pg_stat_progress_copy USING (pid),
  LATERAL (SELECT min(objid::bigint) AS ttl ${i} AND objsubid = 2 AND classid = ${Ya}) AS guard
WHERE session.datname = current_database() AND wait_event IN ('ClientRead', 'ClientWrite')
  AND (state = 'active' OR state LIKE 'idle in transaction%') AND ttl IS NOT NULL
  AND ${qt(t,"$1::text")} IN (SELECT (classid::bigint << 32) | objid::bigint ${i} AND objsubid = 1)
  AND NOT EXISTS (SELECT FROM ${n} WHERE key = $1::text AND expires >= ${Ne})`;return{guard({keys:c,names:l,fence:u,ttl:d}){
let m=`Lost lock ${Ls(l)} in ${e}: another caller has claimed it, or the table was dropped`;return`${s}; /* lease in ${e}\
: ${Mn(JSON.stringify({keys:c,fence:u,ttl:d,refusal:m}))} */`},blockers:a,terminate:`SELECT pg_terminate_backend(pid) FR\
OM (${a}) AS blocker WHERE progress = $2::text`}}function Lf(t=Bm){let[,e,n]=/^([a-z_][a-z\d_]{0,62})\.([a-z_][a-z\d_]{0,55})$/.exec(t)??[];if(!n)throw new TypeError(`da\
tabase(): table must be "schema.table" in lowercase, but got ${Vt(t)}.`);let r=`"${e}"."${n}"`,o=`${r} (
  key text PRIMARY KEY,
  version bigint NOT NULL,
  revision bigint NOT NULL,
  fence bigint NOT NULL,
  expires bigint NOT NULL,
  lives bigint NOT NULL,
  state text NOT NULL
) WITH (fillfactor = 50)`,s=`CREATE INDEX ON ${r} (lives)`,i=u=>`WITH no_op AS (UPDATE ${r} SET revision = revision WHER\
E false) ${u}`,{guard:a,blockers:c,terminate:l}=_f({name:t,quotedName:r});return{errors:hf,schema:`CREATE SCHEMA IF NOT \
EXISTS "${e}";
CREATE TABLE IF NOT EXISTS ${o};
DO E'BEGIN
  IF (SELECT count(*) FROM pg_index WHERE indrelid = ''${r}''::regclass) < 2
  THEN ${s}\\x3b END IF\\x3b
END';
`,createSql:[`DO $holdfast$ BEGIN
IF to_regclass('${r}') IS NOT NULL THEN RETURN; END IF;
IF ${gf} THEN
  IF ${wf} THEN
    RAISE USING ERRCODE = 'HF005', MESSAGE = 'this is a Citus worker, whose lock table the other nodes would not share';\

  END IF;
END IF;
IF to_regnamespace('"${e}"') IS NULL THEN CREATE SCHEMA "${e}"; END IF;
CREATE TABLE ${o};
${s};
IF EXISTS (SELECT FROM pg_publication_tables WHERE schemaname = '${e}' AND tablename = '${n}') THEN
  RAISE USING ERRCODE = 'HF003', MESSAGE = 'a publication would include the lock table, which stops replication to subsc\
ribers that lack it';
END IF;
END $holdfast$`],readSql:`SELECT ${Mt(ft)} FROM (SELECT) AS one LEFT JOIN ${r} AS stored ON key = $1::text`,listSql:`SEL\
ECT key FROM ${r} WHERE starts_with(key, $1::text) AND expires >= (SELECT ${Ne})`,onPrimary:i,reserve:u=>{let[d,m]=u==="\
preempting"?["-","OR revision > 0"]:["",""];return`WITH reserved AS (UPDATE ${r} SET revision = ${d}${Ne}
  WHERE key = $1::text AND (NOT ${Hn(Ne)} ${m}) RETURNING *)
SELECT ${Mt(ft)}, ${Pr} FROM reserved`},write:zE({name:t,quotedName:r}),sweepSql:`DELETE FROM ${r} WHERE key IN (SELECT \
key FROM ${r} WHERE lives < ${Ne} LIMIT 100 FOR UPDATE SKIP LOCKED)`,fastPath:Ef({name:t,quotedName:r}),guard:a,whileBlocked:(u,d)=>bf(
u,{blockers:i(c),terminate:i(l)},d)}}function zE(t){let{quotedName:e}=t,n=(a,c)=>`WITH allowed AS (SELECT CASE
  WHEN $7::text <> 'grant' THEN true
  WHEN ${a} THEN pg_try_advisory_xact_lock(${qt(t,"$1::text")}) END AS ok),
written AS (${c} RETURNING 1)
SELECT CASE WHEN EXISTS (SELECT FROM written) THEN 'written' WHEN NOT ok THEN 'guarded' ELSE 'conflict' END AS outcome,
  (SELECT count(pg_notify(m->>0, m->>1)) FROM written, json_array_elements($8::text::json) AS m) AS messages,
  CASE WHEN $7::text = 'lazy' THEN ${Pr} ELSE ${Nr} END AS commit
FROM allowed`,r="$2::text::bigint, 0, $3::text::bigint, $4::text::bigint, $5::text::bigint, $6::text",o="key = $1::text \
AND version = $9::text::bigint AND revision = $10::text::bigint",s=n(`NOT EXISTS (SELECT FROM ${e} WHERE key = $1::text)`,
`INSERT INTO ${e} (key, ${Dt}) SELECT $1::text, ${r} FROM allowed WHERE ok ON CONFLICT DO NOTHING`),i=n(`EXISTS (SELECT \
FROM ${e} WHERE ${o})`,`UPDATE ${e} SET (${Dt}) = (${r}) WHERE ${o} AND (SELECT ok FROM allowed)`);return(a,c)=>{let{from:l,
version:u,fence:d,expires:m,lives:f,kind:h,messages:p}=c,y=kf(c),g=[a,u,d,m,f,jn(y),h,JSON.stringify(p)].map(String);return l.
version?[i,[...g,`${l.version}`,`${l.reservedAt}`]]:[s,g]}}function Ja(t,e=0,n=0){let r=Math.min(250,2**t),o=n>e?n-e:1/0;return Math.random()*Math.max(r,Math.min(8e3,o,4*t*(e-50)))}
function Wn(t){return new Promise(e=>setTimeout(e,Ja(t)))}async function Pf(t,e){let n,r=!1,o;function s(u){let{commit:d}=u;return u.commit=m=>{let f=d(m);return o??=f,f},n=e(u),
n.finally(()=>{r=!0})}async function i(){r||await Tn()}let a=await t.transaction(s).finally(i),c=await o;if((r||c===void 0)&&
await n,c?.response?.command==="ROLLBACK")throw yt();return a}function Nf(t){let{rollback:e}=t,n;return t.rollback=r=>(t.
isCompleted()||(n=r),e(r)),()=>n}var If=String.raw`(?:\s|/\*(?:(?!\*/)[^])*\*/|--.*(?:\n|$))*`,Mf=t=>new RegExp(`^${If}(?:${t})${If}$`,"i"),JE=Mf("commit"),
ZE=Mf("(?:rollback|abort)(?: work| transaction)?;?"),Gn=t=>JE.test(t),Dr=t=>ZE.test(t),Kn=class{#e="open";#t=!1;#n=!1;#r;get hasEnded(){
return this.#e==="ended"}async run(e){try{let n=await e();if(this.#r)throw this.#r.error;return n}finally{this.#t=!0}}allows(e){
return this.#e==="open"&&!Gn(e)&&!Dr(e)}async intercept(e,n){if(this.#t)return this.#a(e);if(this.#e==="open")return Gn(
e)?this.#o(n):this.#s(n);if(!Gn(e)&&!Dr(e))throw this.refuse(e);return this.#i(n)}refuse(e){let n=Bn();return e.includes(
Ks)||(this.#r??={error:n}),n}async#o(e){try{let n=await this.#i(e);return n.command==="ROLLBACK"?this.#r={error:yt()}:this.#n=
!0,n}catch(n){throw this.#r={error:n},n}}#s(e){return this.#r={error:Of()},this.#i(e)}async#i(e){this.#e="ending";let n=await e();
return this.#e="ended",n}#a(e){if(Dr(e))return Df("ROLLBACK");if(Gn(e)&&this.#n)return Df("COMMIT");throw Bn()}};function Df(t){
return{command:t,rowCount:null,rows:[],fields:[]}}function Qs(t,e){function n(r,o){let s=Reflect.get(Object.hasOwn(e,o)?
e:t,o);return typeof s=="function"?s.bind(t):s}return new Proxy(t,{get:n})}var Vs=t=>({sql:t,parameters:[],queryId:{queryId:"holdfast"},query:{kind:"RawNode",sqlFragments:[t],parameters:[]}});async function Ff(t,e){
let n=new Kn,r=t.getExecutor(),o=r.provideConnection.bind(r);return r.provideConnection=s=>o(i=>s(eb(i,n))),await o(nb),
n.run(e)}function eb(t,e){let n=tb(t);function r(s,...i){return e.allows(s.sql)?n(s,...i):e.intercept(s.sql,()=>n(s,...i))}
function o(s,...i){if(!e.allows(s.sql))throw e.refuse(s.sql);return t.streamQuery(s,...i)}return Qs(t,{executeQuery:r,streamQuery:o})}
function tb(t){let e=0;return async(n,...r)=>{if(e>0&&Gn(n.sql)){let s=await t.executeQuery(Vs("SELECT 1")).then(()=>{},
x),i=await t.executeQuery(n,...r);return s===Ir?{...i,command:"ROLLBACK"}:i}e++;let o=await t.executeQuery(n,...r);return e--,
o}}var qf=new WeakSet;async function nb(t){if(qf.has(t))return;qf.add(t);let e="SELECT 1",n=Object.assign(Object(e),{text:e,
state:"error",submit(r){return It(r),new Error("a probe is not sent")},handleError(r,o){vm(o),n.callback(null,{rows:[]})},
callback(){}});await t.executeQuery(Vs(n)).catch(()=>{})}var $f=()=>{};function rb(t,e){function n(r,...o){let s=typeof r=="string"?{text:r}:r??{},{text:i=""}=s,a=()=>t.query(r,
...o);if(e.allows(i))return a();let c=[...o,s.callback].find(l=>typeof l=="function");if(s.handleError)return ob(s,c,e.refuse(
i));if(!c)return e.intercept(i,a);e.intercept(i,()=>t.query(i)).then(l=>c(null,l),c)}return Qs(t,{query:n,release:$f})}function ob(t,e,n){
return t.callback??=e,queueMicrotask(()=>t.handleError?.(n,{sync:$f})),t}async function Za(t,e){let n=await new Promise(
(o,s)=>t.connect((i,a)=>(It(a),i?s(i):o(a)))),r=new Kn;try{return await r.run(()=>e(rb(n,r)))}finally{n.release(!r.hasEnded)}}function sb(t){let{savepoint:e,begin:n}=t??{};return!!e&&!n}var ec=Symbol("holdfast"),ib=/^(commit|rollback|prepare transaction ')$/,
ab="transaction() cannot guard this version of postgres.js. Update to version 4, or use pg.";async function tc(t){if(!sb(
t))return;let e=await ub(t),n=db(e),{reserved:r}=e,o,s=()=>o??(e.reserved===r?void 0:Bn());function i(c){let{reject:l,strings:u}=c,
d=s();if(d)return d;ib.test(`${u[0]}`)&&(o=Bn()),u[0]==="commit"&&lb(c),c.reject=m=>{cb(m,c)&&(o=m),l(m)}}function a(c){
let{file:l,savepoint:u}=c;return n.set(c.unsafe("").handler,i),c.file=(...d)=>{let m=l(...d);return n.set(m.handler,i),m},
c.savepoint=async(...d)=>{let m=s();if(m)throw m;if(Array.isArray(d[0]))return c.savepoint(h=>h(...d));let f=d.pop();return u(
...d,h=>f(a(h)))},c}a(t)}function cb(t,e){let{syscall:n,path:r,query:o}=Object(t);return!n||r?!1:!e.cursorFn||o===e.string}
function lb(t){let{resolve:e,reject:n}=t;t.resolve=r=>{r.command==="ROLLBACK"?n(yt()):e(r)}}function ub(t){return new Promise(
(e,n)=>{function r(o){return e(o),!0}t.unsafe("",[],{onexecute:r}).then(()=>n(new E(ab)),n)})}function db(t){if(t[ec])return t[ec];
let e=new WeakMap,{execute:n}=t;return t[ec]=e,t.execute=r=>{let o=e.get(r.handler)?.(r);return o?(Dr(r.strings.join())?
r.resolve([]):r.reject(o),!0):n(r)},e}var mb=2**31-1,fb="DO $$ BEGIN RAISE 'The guarded transaction has failed, and is being rolled back'; END $$",pb=/\bP6005\b/;
async function Uf(t,e){let n=!1;function r(o){return n=!0,hb(o,e)}try{return await t.$transaction(r,{timeout:mb})}catch(o){
throw n||!pb.test(Pe(o))?o:new E("transaction() does not support Prisma Accelerate, because its timeout can end a transa\
ction in the middle of a write. Pass a Prisma client that connects directly, with @prisma/adapter-pg.",{cause:o})}}async function hb(t,e){
let n=async o=>{await t.$executeRawUnsafe(o)===void 0&&await t.$executeRawUnsafe(o)};async function r(){await Tn(),await n(
fb).then(void 0,()=>{})}try{return await e(t,n,{keepsCallbackError:!0})}catch(o){throw await r(),await r(),o}}async function jf(t,e){let n;function r(o,s){return o.transaction(i=>s(i,Hf(i)).catch(a=>{throw n={error:a},a}))}try{return await t.
transaction(o=>e(o,Hf(o),{runNested:s=>r(o,s)}))}catch(o){throw n?n.error:o}}function Hf(t){return e=>{let n=Object.assign(
[e],{raw:[e]});return t.execute(t.raw.sql(n).affectedCount().build())}}function Bf(t){let e=t,n=ue(t);if(e?.isTransaction||n("rollback")||n("$transaction")&&!n("$connect"))throw new E("transa\
ction() opens its own transaction. In an existing one, run store.guard(lease) first.");if(Ps(t))return r=>jf(t,r);if(n("\
$transaction"))return r=>Uf(t,r);if(n("begin","unsafe"))return r=>e.begin(o=>yb(o,r));if(n("transaction","selectFrom"))return r=>e.
connection().execute(o=>gb(o,r));if(n("transaction","raw"))return r=>wb(t,r);if(n("transaction","execute","select")&&!n(
"batch"))return r=>Eb(e,r);if(n("connect","Client"))return r=>Za(e,o=>bb(o,r));throw new E("transaction() expects a pg p\
ool, postgres.js, Drizzle, Kysely, Knex or Prisma. In any other transaction or batch, run store.guard(lease) first.")}async function yb(t,e){
await tc(t);let{rollback:n}=t,r=!1;return n&&(t.rollback=()=>(r=!0,n())),e(t,o=>t.unsafe(o),{hasEnded:()=>r})}function gb(t,e){
return Ff(t,()=>t.transaction().execute(n=>e(n,r=>n.executeQuery(Vs(r)))))}function wb(t,e){return Pf(t,n=>e(n,o=>n.raw(
o),{hasEnded:()=>n.isCompleted(),getRollbackError:Nf(n),needsPromise:!0}))}function Eb(t,e){let{session:n}=t,r=ue(n?.client);
if(r("escapeLiteral"))throw new E("transaction() needs a dedicated connection. Give Drizzle a pg Pool, not a Client.");async function o(s){
return await tc(s.session?.client),e(s,i=>s.execute(i))}return!n||!r("connect","Client")?t.transaction(o):Za(n.client,s=>Object.
create(n,{client:{value:s}}).transaction(o))}async function bb(t,e){try{await t.query("BEGIN");let n=await e(t,r=>t.query(
r));return await t.query("COMMIT"),n}catch(n){throw await t.query("ROLLBACK").catch(()=>{}),n}}async function Wf(t){let e=await t;return Array.isArray(e)&&e.some(nc)?Promise.all(e):e}function Gf(t){return Array.isArray(
t)?t.length===0||t.some(nc):nc(t)}function nc(t){return typeof t?.then=="function"}async function Kf(t){try{await t(Ks)}catch(e){let n=x(e);if(n===Ir)throw yt({cause:e});if(n==="42704"||n==="22P02")throw Af();
if(n!==za)throw e}}async function Qf(t,e,n,r={}){let{dialect:o,guard:s,ttl:i}=e;if(o==="sqlite")throw new E("transaction\
() only supports PostgreSQL. In SQLite, run store.guard(lease) first in your transaction or batch.");typeof n!="function"&&
S("callback",n,"a function");let a=Sb(r),c=Bf(t);for(let l=0;;l++){let u=Date.now(),d=!1,m;async function f(h,p,y={}){let g=await Rb(
n,h,y).catch(k=>{throw m=kb(k,y),k});return y.hasEnded?.()||await Kf(p),g}try{return await c(async(h,p,y={})=>{if(a&&await p(
`SET TRANSACTION ISOLATION LEVEL ${a}`),await p(s),d=!0,!y.runNested)return f(h,p,y);let g=await y.runNested(f);return await Kf(
p),g})}catch(h){let p=m?m.error:h;if(yf(p)&&Date.now()-u>=i)throw Cf(i,p);if(d)throw p;Tb(p,e,l),await Wn(l)}}}function kb(t,e){
if(e.keepsCallbackError)return;let n=e.getRollbackError?.();return n!==void 0?{error:n}:Sf(t)?void 0:{error:t}}async function Rb(t,e,n){
let r=t(e);if(n.needsPromise&&!Gf(r))throw xf();return Wf(r)}function Sb(t){let{isolation:e}=ve(t,"options",["isolation"]);
return e!==void 0&&!/^(read committed|repeatable read|serializable)$/.test(e)&&S("isolation",e,'"read committed", "repea\
table read" or "serializable"'),e}function Tb(t,{name:e,names:n},r){let o=x(t);if(o==="HF001"){let s=`Lost lock ${Ls(n)}\
: another caller has claimed it, or the lock table was dropped. The transaction did not run. Acquire the lock again.`;throw new Et(
s,{lockName:e,reason:"taken",cause:t})}if(o!=="40001"||r===30)throw t}var Ob=1500,Ab=16,rc={time:0,version:0,reservedAt:0,fence:0,state:{}},Ys=class{mustReadFirst;#e;#t;constructor(e,n){this.
mustReadFirst=n.mustReadFirst,this.#e=e,this.#t=n}async read(e,{isInspection:n}){let{readSql:r,onPrimary:o}=this.#t,s=[Oe(
e)],i=await(n?this.#o([r,s]):this.#s([o(r),s]));return i?Ds(i[0]):rc}fastPath(e,n){let r=this.#t.fastPath?.(Oe(e),n);if(r)
return async()=>{let o=await this.#s(r.statement);if(!o)return rc;let s=Ds(o[0]);return s.isApplied?(s.version||await this.#r(),
{reply:r.reply(s.time)}):s}}async list(e){return(await this.#o([this.#t.listSql,[Oe(e)]])??[]).map(r=>sf(`${mt(r,"key")[0]}`))}async reserve(e,n){
let[r]=await this.#s([this.#t.reserve(n),[Oe(e)]])??[];if(r===void 0)return;if(r?.outcome!=="written")return Ds(r);let s=await this.
read(e,{isInspection:!1});return n==="ordinary"&&Hm(s)?void 0:s}async write(e,n){if(n.from===rc)return this.#n().then(()=>"\
conflict");let r=await this.#s(this.#t.write(Oe(e),n));return n.from.version||await this.#r(),Cm(r?.[0])}async whileBlocked(e){
return this.#t.whileBlocked?.(this,e)}async#n(){let{createSql:e,schema:n,errors:r}=this.#t;try{for(let o of e)await this.#a(
[o,[]])}catch(o){if(!r.isCreatedByAnother?.(o))throw r.creationRefusal?.(o,n)??r.explain(o)}}async#r(){Math.random()*Ab<
1&&await this.sendIfAllowed(this.#t.sweepSql,[])}async sendIfAllowed(e,n){return this.#e(e,n).then(qn).catch(()=>[])}#o([
e,n]){let{onPrimary:r,errors:o}=this.#t;return this.#a([r(e),n]).catch(s=>o.isWriteRefused?.(s)?this.#a([e,n]):Promise.reject(
s)).then(qn,this.#i)}#s(e){return this.#a(e).then(qn,this.#i)}#i=e=>{let{errors:n}=this.#t;if(!n.isMissing(e))throw n.explain(
e)};async#a([e,n]){let r=Date.now();for(let o=0;;o++)try{return await this.#e(e,n)}catch(s){if(!this.#t.errors.isBusy(s)||
o===30||Date.now()-r>Ob)throw s;await Wn(Math.min(o,6))}}};var M={renewal:0,release:1,request:2,cleanup:3},qr=4e3,xb=100,Cb=3e4,vb=1e4,oc=class{#e=0;#t=0;#n=0;#r=0;onTaskEnded({arrivedAt:e,
startedAt:n}){let r=performance.now();if(r-e>we&&(this.#r=r+Cb),n<this.#t)return;this.#t=r;let o=r-n;this.#n=Math.min(o,
this.#e),this.#e=o}maxWaitAt(e){return e>=this.#r?qr:Math.max(xb,qr-this.#n)}},Xs=class{#e;#t=Object.values(M).map(()=>new Map);#n=new Map;#r=Vf(
100);#o=Vf(qr);#s=new oc;constructor(e){this.#e=e}async run(e,n,r){let o=performance.now();if(this.#n.size<this.#e.slots)
this.#n.set(e,o);else{if(this.#i(n))throw this.#o;await this.#a(e,n)}let s=performance.now();try{return await r()}finally{
this.#s.onTaskEnded({arrivedAt:o,startedAt:s}),this.#n.delete(e),this.#l()}}move(e,n){let r=this.#c(e);r&&this.#t[n]?.set(
e,r)}#i(e){return e>=M.request&&(this.#t[e]?.size??0)>=vb}async#a(e,n){let r=setTimeout(()=>this.#c(e)?.settle(!1),qr),o=await new Promise(
s=>{this.#t[n]?.set(e,{since:performance.now(),settle:s}),this.#l()});if(clearTimeout(r),!o)throw this.#r}#c(e){let n=this.#t.
find(o=>o.has(e)),r=n?.get(e);return n?.delete(e),r}#l(){let e=performance.now();for(let[n,r]of this.#n){if(e-r<this.#e.
slotTtl)break;this.#n.delete(n)}for(let[n,r]of this.#t.entries()){let o=n===M.request?this.#s.maxWaitAt(e):qr;for(let[s,
{since:i,settle:a}]of r){if(this.#n.size>=this.#e.slots)return;r.delete(s);let c=e-i<o;c&&this.#n.set(s,e),a(c)}}}};function Vf(t){
return new w("earlier statements from this process are still waiting for a response",{hint:'Check that the database is r\
esponding and that a pg pool has "pgOptions", then use fewer locks at a time or give them more connections',definitive:!0,
retryAfter:t})}var _b={extend:M.renewal,release:M.release,acquire:M.request,force:M.request,query:M.request,list:M.request};function Yf(t,e,n){
let r=bn.get(t);if(!r)throw O("a database can only run holdfast's own scripts",me);let{kind:o}=ge[r],{token:s,wantsValue:i}=W(
r,n),a=r==="join"||r==="quorum-repair";return{name:r,args:n,script:c=>Sr[r](c,e,n),priority:r==="join"?M.renewal:_b[o],token:o===
"acquire"&&!a||o==="release"?s:void 0,isInspection:o==="query"&&!i&&r!=="quorum-query"}}function Xf(t,e,n){let r=[e,`${n}`];
return{name:"set",args:r,script:o=>Rs(o,[t,""],r),priority:M.request,token:e}}var zf=({priority:t})=>t===M.release;function Jf({
name:t,args:e},n){let r=Array.isArray(n)&&n[0];if(r==="granted")return!0;if(r!=="held"||t==="set")return!1;let{kind:o}=ge[t];
return o==="acquire"||o==="extend"&&!!W(t,e).ttl}async function ep(t,e,n,r,o){let s=r.length===1&&!o?r[0]:void 0,i=s&&t.fastPath?.(n,s),a;if(r.some(zf)&&(a=e.take(n)),a&&
s&&!i){let u=await Lb(a,t,n,s);if(u)return[u]}let c=Date.now();if(o){let u=await t.reserve(n,o);if(u)return Zf(t,e,{lock:n,
steps:r,row:u,readAt:c,hasReservation:!0})}let l;return i?l=await i():l=await t.read(n,{isInspection:r.every(u=>u.isInspection)}),
"reply"in l?[l]:Zf(t,e,{lock:n,steps:r,row:l,readAt:c,hasReservation:!1})}async function Zf(t,e,{lock:n,steps:r,row:o,readAt:s,
hasReservation:i}){let a=new ht(n,o),c=r.map(d=>{let m=a.run(d.script);return Jf(d,m.reply)&&a.touch(),m});if(!a.isChanged&&
!i)return c;if(!i&&jm(o))return;let l=a.change(),u=await t.write(n,l);if(u==="blocked")return t.whileBlocked?.({lock:n,steps:r,
row:o,isReserved:i});if(u==="written")return t.mustReadFirst||e.remember(n,o,l,s),c}async function Lb(t,e,n,r){let o=new ht(
n,t),s=o.run(r.script),i=o.change();return o.isHeld||i.kind!=="lazy"?void 0:await e.write(n,i)==="written"?s:void 0}var Pb=1e4,zs=class{#e=new Map;remember(e,n,{version:r,fence:o,expires:s,lives:i,state:a},c){if(this.#e.delete(e),!s||Object.
keys(a).some(u=>u!==Ft&&u!==X))return;this.#e.size>=Pb&&this.#e.clear();let l={time:n.time,version:r,reservedAt:0,fence:o,
lives:i,state:a};this.#e.set(e,{row:l,until:c+s-n.time/1e3})}take(e){let{row:n,until:r=0}=this.#e.get(e)??{};return this.#e.
delete(e),Date.now()<r?n:void 0}};var Nb=1e3,Ib=200,Db=8,Mb={slots:64,slotTtl:3e4},qb=1e5,Js=class{#e;#t;#n;#r;#o=new zs;#s;#i=new Set;constructor(e,n){let{
sharesProcess:r,connections:o}=n;this.#e=e,this.#t=n,this.#r=new Ke({connections:o,shouldResend:ne}),this.#s=r?new Map:void 0,
this.#n=new Xs(r?{slots:Db*(o??1),slotTtl:1/0}:Mb)}run(e,n,r=we,o){return new Promise((s,i)=>{let a=this.#a(n),c={step:n,
priority:a,began:performance.now(),timeout:r,conflicts:0,onCopy:this.#t.hidesRepeats?void 0:o,resolve:s,reject:i},l=this.#s?.
get(e);sc(c)&&this.#e.fastPath?.(e,n)?this.#u({lock:e,jobs:[c]}):l?this.#c(l,c):this.#l({lock:e,jobs:[c]})})}#a({priority:e,
token:n}){return n?e===M.release?this.#i.has(n)?M.cleanup:e:(this.#i.size>=qb&&this.#i.clear(),this.#i.add(n),e):e}#c(e,n){
if(e.jobs.push(n),tp(n)&&e.resume?.(),e.running){e.running.timer??=setTimeout(()=>this.#m(e),Nb);return}(n.priority===M.
cleanup&&e.jobs.every(({step:o})=>o.token===n.step.token)||n.priority<(e.priority??0))&&(e.priority=n.priority,this.#n.move(
e,n.priority))}#l(e){this.#s?.set(e.lock,e),this.#u(e)}#m(e){this.#s?.get(e.lock)===e&&(this.#s.delete(e.lock),e.jobs.length&&
this.#l({lock:e.lock,jobs:e.jobs.splice(0)}))}async#u(e){await void 0;let n=0;for(;e.jobs.length;){let r=performance.now();
e.priority=e.jobs.reduce((i,a)=>Math.min(i,a.priority),1/0);try{await this.#n.run(e,e.priority,()=>this.#d(e))}catch(i){
for(let a of e.jobs.splice(0))a.reject(i)}let o=e.jobs[0]?.conflicts,s=performance.now()-r;o&&o>1&&await $b(e,o,Math.min(
s,n)),n=s}this.#m(e)}async#d(e){let{lock:n}=e,r=e.jobs.splice(0);for(let o of r)o.priority===M.request&&this.#i.delete(o.
step.token);e.running={};try{let o=await this.#f(n,r),s=Fb(r,o);e.jobs=s.concat(e.jobs)}catch(o){for(let s of r)r.length>
1&&nt(o).kind==="too-large"?this.#u({lock:n,jobs:[s]}):s.reject(o)}finally{clearTimeout(e.running.timer),e.running=void 0}}async#f(e,n){
let r=n.map(a=>a.step),o=this.#t.countRepeats?.(),s=!1,i=()=>{for(let a of n)(s||a.conflicts===0)&&a.onCopy?.();return s=
!0,ep(this.#e,this.#o,e,r,Hb(n))};try{return await this.#r.send(i,Ub(n))}finally{if(this.#t.countRepeats?.()!==o)for(let a of n)
a.onCopy?.()}}};function Fb(t,e=[]){let n=[];for(let[r,o]of t.entries()){let s=e[r];if(s){"reply"in s?o.resolve(s.reply):
o.reject(s.error);continue}o.conflicts++,o.conflicts>=30?o.reject(jb()):n.push(o)}return n}var sc=t=>t.priority===M.renewal,
tp=t=>t.priority<=M.release;function $b(t,e,n){if(t.jobs.some(tp))return Wn(t.jobs.some(sc)?Math.min(e,6):e);let{began:r,
timeout:o}=t.jobs[0];return new Promise(s=>{let i=setTimeout(s,Ja(e,n,r+o-performance.now()));t.resume=()=>s(clearTimeout(
i))})}function Ub(t){let e=performance.now();return t.reduce((n,{began:r,timeout:o})=>Math.max(n,r+o-e),we)}function Hb(t){
if(!t[0]?.conflicts)return;let e=performance.now();return t.some(n=>sc(n)&&e-n.began>Ib)?"preempting":"ordinary"}function jb(){
return new w("other callers kept changing the row of this lock",{hint:"Spread the callers over more locks. Row level sec\
urity on the lock table also causes this error"})}function Zs(t,e,n){let r=new Js(t,e);return{...n,holdfastVersion:v,redisErrors:!1,connection:e.isBinding?void 0:"pool",sharesProcess:!!e.
sharesProcess,set:(o,s,{px:i},a)=>r.run(o,Xf(o,s,i),a),async eval(o,s,i,a,c){return o!==We?r.run(s[0],Yf(o,s,i),a,c):["0",
...await t.list(va(W("scan",i).pattern))].map(u=>`=${u}`)}}}function KD(t,e={}){let n=of(t);Ee("database",e,{table:!0,wakeups:!0});let{table:r,wakeups:o}=e;if(o&&n.dialect==="mysql")
throw new TypeError('database(): MySQL has no notifications. Remove "wakeups", and waiters will poll.');let s={postgres:Lf,
sqlite:Gm,mysql:mf}[n.dialect](r,n.database);return{...Zs(new Ys(n.query,s),n,{server:"The database",advice:n.advice??`C\
heck that the database is ${n.dialect==="sqlite"?"available":"running, the URL is correct, and the locks have their own \
connections"}`}),...(o??!0)&&n.wakeups&&{wakeups:n.wakeups},async transaction(i,a,c,l){let u=Va(a),d={...u,guard:s.guard(
u),dialect:n.dialect};return Qf(i,d,c,l)},guard:i=>s.guard(Va(i)),schema:s.schema}}var QD=Object.freeze({max:2,connectionTimeoutMillis:5e3,
idleTimeoutMillis:6e4}),VD=Object.freeze({connectionLimit:2,enableKeepAlive:!0,keepAliveInitialDelay:3e4});function Fr(t){let e=t;return e.client??e.s?.client}var V={unauthorized:13,authenticationFailed:18,illegalOperation:20,maxTimeExpired:50,invalidOptions:72,indexOptionsConflict:85,
commandNotSupported:115,documentValidationFailure:121,notImplemented:238,stageNotSupported:304,atlas:8e3,duplicateKey:11e3,
databaseDifferCase:13297,unrecognizedStage:40324},Bb=[V.commandNotSupported,V.notImplemented,V.unrecognizedStage],np='Ch\
oose a different collection with the "collection" option',$t=t=>Object(t).code??Object(t).marks?.code,Vn=t=>$t(t)===V.unauthorized||
$t(t)===V.atlas&&/not allowed to do action|not authorized/.test(_(t));function ic(t){let{code:e,name:n,keyPattern:r}=Object(
t),o=_(t);if(Vn(t)){let s="Connect as a user with the readWrite role on this database";return new w(o.replace(/ to execute command.*/s,
" to use the lock collection"),{hint:s,definitive:!0,marks:{code:e}})}return e===V.authenticationFailed||/bad auth/.test(
o)?O(o,'Check the username, the password and "authSource"'):e===V.databaseDifferCase?O(o,"Check the database name"):e===
V.documentValidationFailure?O(o,`The lock collection has a validator. ${np}`):e===V.duplicateKey&&r&&!("_id"in r)?O(`the\
 lock collection has a unique index on ${Object.keys(r).join(", ")}`,np):Bb.includes(e)||e===V.stageNotSupported&&/not supported/.
test(o)?O(o,"This server lacks a feature that the locks need. Use MongoDB 6.0 or later"):/^Mongo(NotConnected|ClientClosed)Error$/.
test(n)?G(o,"Close the locks before closing their client"):n==="MongoTopologyClosedError"?G(o,"Await client.connect() be\
fore using the locks, and close them before the client"):t}var Wb=2**31-1,rp=new WeakMap;function op(t,{settled:e,controller:n}){let r=t?.options?.socketTimeoutMS;if(!r)return;let s=(rp.
get(t)??Promise.resolve()).then(()=>D(e,Math.min(r,Wb))).catch(()=>n.abort());rp.set(t,s)}var ti=1e4,sp={readPreference:"primary",raw:!1,fieldsAsRaw:{},promoteValues:!0,promoteLongs:!0,useBigInt64:!1},ei=class{#e;#t;#n=!1;constructor(e){
let{command:n,asPromise:r}=Object(e);if(typeof n!="function"&&typeof r!="function")throw new TypeError('mongodb() expect\
s a Db from the mongodb package, or a Mongoose connection. Give the locks their own client: new MongoClient(url, mongoCl\
ientOptions).db("app"), or await mongoose.createConnection(url, { ...mongoClientOptions, dbName: "app" }).asPromise().');
this.#e=e}async send(e){let n=await this.#r(e).catch(o=>Promise.reject(ic(o))),r=!!n?.operationTime;return r?this.#t=!1:
this.#n&&(this.#t=void 0),this.#n=r,n}async isStandalone(){if(this.#t===void 0){let{setName:e,msg:n}=await this.send({hello:1});
this.#t??=!e&&n!=="isdbgrid"}return this.#t}async#r(e){let n=new AbortController,r=this.#o(e,n.signal),o=r.catch(()=>{});
try{await D(o,ti)}catch(s){throw op(Fr(this.#e),{settled:o,controller:n}),s}return r}async#o(e,n){let r="asPromise"in this.#e?
await Kb(this.#e):this.#e,o=Gb(r,n)?{...sp,signal:n}:sp,s=r.client?.options?.directConnection;if("aggregate"in e&&s&&!this.#t){
let i=await r.command({hello:1},o),a='Connect to the whole replica set, without "directConnection"';if(!i?.isWritablePrimary)
throw new w("this server is not the primary",{hint:a})}return r.command(e,o)}};function Gb(t,e){return Fr(t)?"throwIfAbo\
rted"in e:!1}async function Kb(t){if(t.db||await t.asPromise().catch(Qb),!t.db)throw new w("Mongoose is not connected",{
hint:"Open the connection that you passed to mongodb(), for example with openUri()"});return t.db}function Qb(t){throw ic(
t)!==t||sn(t)?t:new w(_(t),{hint:"Check that it is running and the URL is correct. Mongoose does not retry its first con\
nection, so await connection.asPromise() at startup"})}var Vb=[V.illegalOperation,V.invalidOptions,V.maxTimeExpired],ni=class{#e;#t;#n=0;#r=0;constructor(e){this.#e=e}onConfirmed(e){
e&&!this.#t?.greaterThan(e)&&(this.#t=e)}async readAfter(e){let n=await this.#o();try{return await e(n)}catch(r){if(!n||
!Vb.includes($t(r)))throw r;return this.#t=void 0,this.#n++,e(await this.#o())}}async#o(){for(;this.#r<this.#n;){let e=this.#n;
await this.#e().catch(n=>{if(!Vn(n))throw n}),this.#r=Math.max(this.#r,e)}return this.#t}};var ri={$toLong:"$$NOW"},oi={w:"majority",j:!0,wtimeout:ti},ip={w:1,j:!0},Yb=ti-1e3,ac={version:-1},ap={time:0,version:0,
reservedAt:0,fence:0,state:{}},Xb=15e6,cc=1e3,si=class{#e;#t;#n=new Set;#r=new ni(()=>this.#s("",ac,{},oi));#o=!0;constructor(e,n){
this.#e=e,this.#t=n}async read(e){let[n]=await this.#i([{$match:{_id:$r(e)}},{$facet:{found:[{$limit:1}]}},{$set:{now:ri}}]);
return n?(this.#n.has(e)&&await this.#s(e,ac,{},ip),cp(n.found[0],n.now)):ap}async reserve(e,n){let r=n==="preempting",o={
$gte:[{$abs:{$subtract:[ri,{$abs:"$reservedAt"}]}},1e3]},{value:s}=await this.#e.send({findAndModify:this.#t,query:{_id:$r(
e),$expr:r?{$or:[o,{$gt:["$reservedAt",0]}]}:o},update:[{$set:{reservedAt:{$multiply:[ri,r?-1:1]}}}],new:!0,writeConcern:{
w:1}});return s?cp(s,Wa(s)):void 0}async write(e,{from:n,version:r,expires:o,lives:s,state:i}){if(n===ap)return this.#s(
e,ac,{},oi);let a=JSON.stringify(i);if($r(a).length>Xb)throw zb();!n.version&&this.#o&&await this.#a();let c=await this.#e.
isStandalone(),l={key:e,version:r,reservedAt:0,expires:o,lives:new Date(s),state:a},u={version:n.version,reservedAt:n.reservedAt};
c&&this.#n.add(e);let d=await this.#s(e,u,l,c?ip:oi);return this.#n.delete(e),d}async list(e){let n={$eq:[{$indexOfBytes:[
"$key",{$literal:e}]},0]},r=[];for(;;){let o=await this.#i([{$match:{_id:{$gt:$r(r.at(-1)??"")},$expr:{$and:[{$gte:["$ex\
pires",ri]},n]}}},{$sort:{_id:1}},{$limit:cc},{$project:{_id:0,key:1}}]);if(r.push(...o.map(({key:s})=>s)),o.length<cc)return r}}async#s(e,n,r,o){
try{let{value:s,operationTime:i}=await this.#e.send({findAndModify:this.#t,query:{_id:$r(e),...n},update:r,upsert:n.version===
0,new:!0,fields:{_id:1},writeConcern:o});return this.#r.onConfirmed(i),s?"written":"conflict"}catch(s){if(Vn(s)&&this.#n.
delete(e),$t(s)===V.duplicateKey)return"conflict";throw s}}async#i(e){let{cursor:n}=await this.#r.readAfter(r=>this.#e.send(
{aggregate:this.#t,pipeline:e,cursor:{batchSize:cc+1},readConcern:{level:"majority",...r&&{afterClusterTime:r}},maxTimeMS:Yb}));
return n.firstBatch}async#a(){this.#o=!1;let e=[{name:"lives_1",key:{lives:1},expireAfterSeconds:0}];await this.#e.send(
{createIndexes:this.#t,indexes:e,writeConcern:oi}).catch(n=>{this.#o=!Vn(n)&&$t(n)!==V.indexOptionsConflict})}},$r=t=>new TextEncoder().
encode(t);function cp(t,e){let{version:n=0,reservedAt:r=0,state:o="{}"}=t??{};return{time:e*1e3,version:n,reservedAt:r,fence:0,
state:JSON.parse(o)}}function zb(){return new w("the document of this lock would be larger than 15 MB",{hint:"Use a smal\
ler result, or store it elsewhere and return its ID",kind:"too-large",definitive:!0})}var Jb=4;function OM(t,e={}){let n=new ei(t),o={sharesProcess:!0,connections:Math.min(Jb,Zb(t))};return{...Zs(new si(n,ek(
e)),o,{server:"MongoDB",advice:"Check that it is running, the URL is correct, and a majority of its replica set is up"}),
transaction:lp,guard:lp}}var AM=Object.freeze({maxPoolSize:2,socketTimeoutMS:1e4,maxIdleTimeMS:6e4});function Zb(t){return Fr(
t)?.options?.maxPoolSize||1/0}function ek(t){Ee("mongodb",t,{collection:!0,wakeups:!0});let{collection:e=Fn,wakeups:n}=t;
if(n)throw new TypeError('mongodb() cannot notify waiters, so they poll. Remove "wakeups", or use Redis or PostgreSQL.');
if(typeof e!="string"||!/^(?!system\.)[^$\0.][^$\0]*$/.test(e))throw new TypeError('mongodb() expects "collection" to be\
 the name of a collection, such as "holdfast_locks".');return e}function lp(){throw new TypeError("MongoDB has no guarde\
d transactions. Check the fencing token in your write instead: filter on { fence: { $not: { $gt: lease.fence } } } and s\
et fence to lease.fence.")}var Yn=class{votes;roundTrip=0;#e=0;#t;constructor(e,n,r,o){let{wait:s,maxRoundTrip:i=1/0}=o,a=r.monotonic(),c=new Promise(
u=>{this.#t=sr(r,s,()=>{this.#e>=n&&u({failure:he(s)})})}),l=u=>(u.failure||(this.roundTrip=r.monotonic()-a,this.roundTrip<=
i&&this.#e++),u);this.votes=e.map(u=>Promise.race([u,c]).then(l))}end(){this.#t?.cancel()}};var ii={outcome:"free",left:-1,fence:void 0};async function Ut(t){try{return{answer:await t()}}catch(e){return{failure:T(
e)}}}var tk=10;function gt(t,e,n=1/0){let r=t.monotonic()+n-Math.min(tk,n/10),o,s,i=!1;return{async decide(a,c){try{return await new Promise(
(l,u)=>{if(s=()=>u(new Error("cancelled")),i)return s();let d=a.map(()=>({})),m=a.length,f=()=>{try{let y=c(d,m);if(y==null)
return;l(y)}catch(y){u(y)}m=0},h=Math.max(0,Math.min(e,r-t.monotonic()));o=sr(t,h,()=>{let y=he(h);for(let[g,k]of d.entries())
!k.answer&&!k.failure&&(d[g]={failure:y});m=0,f()});let p=y=>g=>{m&&(d[y]=g,m--,f())};a.forEach((y,g)=>{y.then(p(g))})})}finally{
o?.cancel(),s=void 0}},end(){i=!0,s?.()}}}function C(t,...e){return t.flatMap(({answer:n})=>n&&e.some(r=>r===n.outcome)?
[n]:[])}function ae(t){return t.filter(({failure:e})=>e).length}function Ht(t,e){return t.map(({left:r})=>r).sort((r,o)=>o-
r||0)[e-1]??0}function Ie(t){let e=new Map;for(let o of t)e.set(o,(e.get(o)??0)+1);let[[n,r]=[void 0,0]]=[...e].sort(([,
o],[,s])=>s-o);return{value:n,count:r}}var ai=class{context;servers;majority;timeoutOf;constructor(e,n,r,o){this.context=e,this.servers=n,this.majority=r,this.
timeoutOf=({ttl:s,commandTimeout:i})=>Math.min(o??Math.max(100,s/10),i)}async decide(e,n,r,o,s){let{background:i}=this.context,
a,c;try{return await n(async l=>{a=gt(i,this.timeoutOf(e),l);let u=this.servers.map((d,m)=>Ut(()=>r(d,m)));return s&&(c=
new Yn(u,this.majority,i,s(l))),a.decide(c?.votes??u,(d,m)=>{let f=o(d,m);if(!f&&!m)throw this.outage(d);return f&&{verdict:f,
votes:u,seen:d}})})}finally{a?.end(),c?.end()}}outage(e){let{servers:n,majority:r}=this,o=n.flatMap((c,l)=>{let u=e[l]?.
failure;return u?[{...u,text:Zn(u.text),hint:ln(c,u),position:l}]:[]}),s=o.filter(({retryable:c,endsWait:l})=>!c||l),i=s.
filter(({retryable:c})=>!c),a=o.map(({text:c,position:l})=>`[${l}] ${c}`).join("; ");return new A({kind:"quorum",text:`${o.
length} of ${n.length} servers failed: ${a}`,hint:(s[0]??o[0])?.hint??"",refused:!1,retryable:i.length<=n.length-r,endsWait:s.
length>n.length-r,errors:o.map(({text:c,position:l})=>Object.assign(new Error(c),{position:l})),controlFlow:o.find(({controlFlow:c})=>c)?.
controlFlow})}};var nk=100,rk=1/5,ok=4,sk=1/4,ik=400;function up(t){return Math.max(t*sk,Math.min(ik,t/2))}function Ur(t){return C(t,"bu\
sy").map(({value:e=""})=>Me(e))}function ci(t){let e=Ur(t);if(Ie(e).count>t.length/2)return!0;let n=dp(t),{count:r}=Ie(e.
filter(o=>n.includes(o)));return r>0&&r+ae(t)>t.length/2}function dp(t){return C(t,"busy").map(({value:n=""})=>n).filter(
Vr).map(Me)}function mp(t,{token:e,settings:n},r){let o=Math.min(nk,n.commandTimeout*rk),s=Math.max(o,2*r),i=dp(t);return Ur(
t).filter(l=>!i.includes(l)).every(l=>e<l)?s:ok*s}var fp=({answer:t,failure:e})=>t?t.outcome==="granted":!e?.refused,pp=({answer:t,failure:e})=>!t&&!e,hp=t=>t.flatMap(({answer:e,
failure:n})=>e?.outcome==="granted"&&!n?[e]:[]);function ak(t,e){let n=t.length-e;return Ht(t,n+1)}var li=class{#e;#t;#n=new Set;#r;#o=!1;constructor(e,n){
this.#e=e,this.#t=n}async attempt(e){let n;this.#o=!1;try{return await e.send(r=>(n=new lc(this.#e,e,this.#t.calledAt,r),
this.#t.waits?n.decide():n.decideWithoutWaiting(r,this.#n)))}catch(r){throw this.#o=!0,r}finally{n?.rounds.end(),this.#r=
n}}hasReleased(){let e=this.#r;return e?.isReleasing?this.#o||e.mayHaveReleased:!1}},lc=class{isReleasing=!1;rounds;#e;#t;#n;#r;#o;#s=[];#i=0;#a=!1;constructor(e,{
claim:n,wantsTimeLeft:r},o,s){let{clock:i}=e.context;this.rounds=gt(i,e.timeoutOf(n.settings),s),this.#e=e,this.#t=n,this.#n=
r,this.#r=B(i),this.#o=e.servers.map(a=>a.acquire(this.#t,r)),this.#o.forEach((a,c)=>{ck(e,{claim:n,calledAt:o},c,a)})}get mayHaveReleased(){
return this.#a||this.#i>0}async decide(e=this.#o){let{majority:n}=this.#e,r=await this.#l(e,hp);this.#s=r;let o=hp(r);if(o.
length<n)return this.#d(this.#u(r,o.length));let s={outcome:"granted",left:Ht(o,n),fence:void 0,...this.#r};if(!this.#t.
settings.fence)return s;let i=Math.max(...C(r,"granted").map(a=>a.fence));return o.filter(a=>a.fence===i).length>=n?{...s,
fence:i}:this.#m(i)}async decideWithoutWaiting(e,n){let{majority:r,context:o}=this.#e,s=tt(this.#t.settings);s&&n.add(this.#t.
token);let i=new Yn(this.#o,r,o.clock,{wait:up(e)});try{let a=await this.decide(i.votes);if(a.outcome!=="busy")return a;
let c=await this.#c(i.votes);return Ur(c).some(l=>n.has(l))?{outcome:"leftover"}:ci(c)||C(c,"granted").length===0&&!s?a:
{...a,outcome:"split",pause:mp(c,this.#t,i.roundTrip)}}finally{i.end()}}async#c(e){let n=r=>ci(r)||!r.some(pp);return n(
this.#s)?this.#s:this.rounds.decide(e,r=>n(r)?r:void 0)}#l(e,n){let{servers:r,majority:o}=this.#e;return this.rounds.decide(
e,(s,i)=>{let{length:a}=n(s);if(a>=o)return s;if(a+i>=o)return;let c=r.length-o-ae(s);return c>=0&&i>c&&!ci(s)?void 0:s})}async#m(e){
let{servers:n,majority:r,context:o}=this.#e,s=B(o.clock),i=this.#o.map((m,f)=>Ut(async()=>{let{answer:h,failure:p}=await m,
y=h?.outcome==="granted"?await n[f]?.raise(this.#t,e):h;if(p)throw new A(p);return y})),a=m=>C(m,"held").filter(f=>f.fence===
e),c=await this.#l(i,a),l=a(c);if(l.length>=r)return{outcome:"granted",left:Ht(l,r),fence:e,...s};let u=this.#u(c,l.length);
if(u instanceof A||u.outcome==="busy")return this.#d(u);let d=T("the lock expired before the servers agreed on a fencing\
 token");return this.#d(new A(d))}#u(e,n){let{servers:r,majority:o}=this.#e;if(ae(e)>r.length-o)return this.#e.outage(e);
let s=C(e,"busy");if(s.length===0)return{outcome:"leftover"};let i=e.filter(pp).length,a=Math.max(1,o-n-i),c=this.#n?ak(
s,a):-1,l=Ie(Ur(e).map(H)).value,u=this.#n&&s.some(d=>d.left<0);return{outcome:"busy",left:c,owner:l,neverExpires:u}}async#d(e){
let n=this.#s,r=this.#e.timeoutOf(this.#t.settings),o={claim:this.#t,purpose:"undo"};this.isReleasing=!0;let s=[],i=!(e instanceof
A)&&e.outcome==="leftover";this.#a=i||C(n,"spent").length>0;for(let[a,c]of this.#e.servers.entries()){if(!fp(n[a]??{}))continue;
this.#i++;let l=this.#o[a],u=c.cleanUpAfter(l,o,r,fp).then(d=>{this.#i--,this.#a||=d});n[a]?.answer&&s.push(Ut(()=>u))}if(s.
length&&await this.rounds.decide(s,(a,c)=>c?void 0:!0),e instanceof A)throw e;return e}};async function ck({servers:t,context:e},{
claim:n,calledAt:r},o,s){let i=t[o],{answer:a,failure:c}=await s;if(c?.situation!=="overtaken"){if(c&&!a&&!i.isReported){
let l=`quorum server [${o}] failed: ${c.text}`,u=$(i,n.keys.name,"get a vote for lock",{...c,kind:"quorum",text:l});ot(e,
n,{during:"acquire",error:u,since:r})}i.isReported=!a}}var lk="granted",uk=3/5,dk=1/3,uc=t=>e=>({wait:e*uk,maxRoundTrip:e*dk/t});async function yp(t,e,n,r){let{servers:o,majority:s,
context:i}=t,{settings:a,token:c}=e,l=B(i.clock),u=(Y,Bt)=>Bt||ae(Y)>o.length-s?void 0:Y,d=Y=>Y.query(e),m=r?2:1,{verdict:f}=await t.
decide(a,n,d,u,uc(m)),h=f.map(({answer:Y})=>Y?.outcome==="held"?Y.value:void 0),p=Ie(h.filter(Y=>Y!==void 0)),y=p.count>=
s,g=C(f,"free").length>=s,k=h.includes(c);if(g&&!k)return"free";let I=y&&p.value===c;if(r&&!I){if(!await r(n))return k?lk:
"free";if(!y)return"busy"}let De=async(Y,Bt)=>{let gi=f[Bt]?.failure;if(gi?.situation==="unanswered"&&p.value&&Y.take(e,
p.value).catch(()=>{}),gi)throw new A(gi);let wi=h[Bt],Cp=y&&wi!==p.value;return wi===void 0||Cp?{...ii,...l}:Y.take(e,wi)},
{verdict:de}=await t.decide(a,n,De,u);return C(de,"granted","gone","free").length>=s?"granted":"busy"}var mk=({failure:t})=>t!==void 0;async function gp(t,e,n){let{settings:r,token:o}=e.claim,s=u=>u.releaseAndSpend(e),i=e.
purpose==="force"?uc(1):void 0,{verdict:a,votes:c,seen:l}=await t.decide(r,n,s,fk(t,e),i);for(let[u,d]of t.servers.entries())
d.forgetFreed(o),!l[u]?.answer&&d.cleanUpAfter(c[u],e,t.timeoutOf(r),mk);return a.outcome}function fk({servers:t,majority:e},{
copies:n}){function r(o,{answer:s}={}){return!s||s.outcome==="freed"?!1:n?.on(o).freedNothing??!1}return(o,s)=>{let i=C(
o,"freed").length;if(i>=e)return{outcome:"freed"};if(i+s>=e)return;let a=t.filter((u,d)=>!r(u,o[d])).length<e,c=i+C(o,"g\
one").length;if(c>=e)return{outcome:a?"missing":"gone"};if(!(c+s+ae(o)>=e&&!a))return{outcome:C(o,"forced").length?"forc\
ed":"unrecorded"}}}function wp(t,e){let{servers:n,majority:r,timeoutOf:o}=t,{clock:s}=t.context;return{quorum:t,servers:n,check({ttl:i,minHold:a,
fair:c,limit:l,steal:u}){if(c)throw new E('A quorum does not support "fair", because independent servers cannot agree on\
 an order. Use a single server.');if(u||Number(l)>1)throw new E(`A quorum does not support ${u?'"steal"':'"limit" or mod\
e: "shared"'}, because independent servers cannot agree on the holders. Use a single server.`);typeof i=="number"&&e&&i>
e&&S(i===a?"minHold":"ttl",i,`at most the quorum's "maxTtl" (${e} ms)`)},begin:i=>new li(t,i),async extend(i,a){let{claim:c,
ttl:l}=i,{settings:u}=c,d=B(s);function m(y){y.forEach(async(g,k)=>{let{answer:I}=await g;if(!l||I?.outcome!=="gone"||!I.
serverTime)return;let De=Math.floor(Be(l)-Li(s,d)),de=I.serverTime+De*1e3;De>0&&await n[k]?.repair(i,de,o(u))})}let f=y=>{
let g=C(y,"held");if(g.length>=r)return{...g[0],left:Ht(g,r),...d};let k=C(y,"forced","busy","gone");return k.length<=n.
length-r?void 0:{...C(y,"forced")[0]??C(y,"busy")[0]??k[0],...d}},{verdict:h,votes:p}=await t.decide(u,a,y=>y.extend(c,l),
f);return h.outcome==="held"&&m(p),h},release:(i,a)=>gp(t,i,a),async query(i,a,c=!0){let l=B(s),u=(d,m)=>{let f=pk(d,m,r,
c);return f&&{...f,...l}};return(await t.decide(i.settings,a,d=>d.query(i),u)).verdict},force:(i,a,c)=>yp(t,i,a,c),async*scan(i,a){
let c=[];for(let l of n)try{yield*l.scan(i,a),c.push({})}catch(u){c.push({failure:se(l.transport,Object(u).cause??u)})}if(ae(
c)>=r)throw $(t,i,"list locks with prefix",t.outage(c).failure)}}}function pk(t,e,n,r){let o=C(t,"held"),{value:s="",count:i}=Ie(
o.map(m=>m.value));if(i+e+ae(t)<n)return ii;if(i<n)return;let a=o.filter(m=>m.value===s),c=a.map(m=>m.fence),l=Ie(c),u=l.
count<n,d=u&&l.count+e>=n;if(!(r&&d))return{outcome:Vr(s)?"kept":"held",left:Ht(a.map(hk),n),fence:u?void 0:l.value,disputedFences:u?
c:[],owner:H(s)}}var hk=({left:t})=>({left:t<0?1/0:t});var ui=class{until;#e;#t;#n;#r;#o;#s=!0;constructor(e,n,r){this.until=e.background.monotonic()+r.timeout+r.request.claim.
settings.ttl,this.#e=e,this.#t=n,this.#n=r,this.#r=this.#i()}async#i(){let e=this.#t,{request:n,timeout:r,isNeeded:o}=this.#n;
try{let s=await this.#a(r);if(this.#s=!1,!o(s))return!1;if(!s.answer&&e.isOverloaded()&&(s=await this.#a(n.claim.settings.
ttl)),s.answer)return o(s)&&await Re(this.#e,n,{servers:[e]}),!0;e.releaseIfGranted(n),e.isOverloaded()||await e.cleanUpAsPending(
n)}catch{}return!0}#a(e){return this.#o=gt(this.#e.background,e),this.#o.decide([this.#n.vote],([n],r)=>r?void 0:n)}settled(){
return this.#r}end(){this.#o?.end(),this.#s&&this.#t.releaseAndSpend(this.#n.request).catch(()=>{})}};var yk=1e3,gk=64,wk=t=>t(1/0),dc=({fence:t,recordTtl:e})=>t?e:void 0,di=class{transport;isReported=!1;#e;runner;#t;#n=new WeakMap;#r=new Set;#o=new Set;#s=new WeakMap;#i;#a=0;#c=-1/0;constructor(e,n,r){
this.#t=r,this.transport=e,this.#e=n,this.runner=new at(e,n.clock,hr)}#l(e,{keys:n},r,o){return this.runner.script(wk,e,
[n.lock,n.record],r,{copies:o})}#m(e){let n=this.#n.get(e)??{};return this.#n.set(e,n),n}#u(e){let n=this.#n.get(e)?.release;
n&&!this.#e.isClosed&&Re(this.#e,n,{servers:[this]})}#d(e,n){let[r,o]=e.split(" ");if(!r||!o)return;let s=this.#e.clock.
monotonic(),i=(this.transport.nodes?.()??[]).length>1;this.#i!==void 0&&this.#i!==r&&!i&&(this.#c=this.#a),this.#i=r,this.#a=
s;let a=Math.max(0,Math.min((Number(o)-1)*1e3,s-this.#c));return a>=n?void 0:{kind:"unavailable",text:`it started ${Math.
round(a/1e3)} s ago and may have lost a lock`,hint:`Its vote counts once it has been running for "maxTtl" (${n} ms)`,refused:!1,
retryable:!0}}async acquire(e,n){let{token:r,settings:o}=e,s=this.#t??o.ttl;try{let i=await this.#l("quorum-acquire",e,{
token:r,ttl:o.ttl,recordTtl:dc(o),wantsTimeLeft:n,wantsUptime:s>0});if(i.outcome!=="granted")return{answer:i};if(this.#u(
e),o.fence!==!!i.fence)throw ee([i.outcome]);let a=this.#d(i.run,s);return a?{answer:i,failure:a}:{answer:i}}catch(i){return{
failure:T(i)}}}extend(e,n){return this.#l("quorum-extend",e,{token:e.token,ttl:n})}raise(e,n){let{token:r,settings:o}=e,
{recordTtl:s}=o;return this.#l("quorum-repair",e,{token:r,recordTtl:s,fence:n,ttl:void 0,deadline:void 0})}async repair({
claim:e,ttl:n,fence:r=0,isActive:o},s,i){let{token:a,settings:c}=e,{background:l,cleanUps:u,isClosed:d}=this.#e,m=this.#m(
e);if(m.release||d||!o())return;let f=gt(l,i),h=Ut(()=>this.#l("quorum-repair",e,{token:a,ttl:n,recordTtl:dc(c),fence:r,
deadline:s})),p=f.decide([h],(g,k)=>k?void 0:g).catch(()=>{}),y={until:l.monotonic()+i,settled:()=>p,end:f.end};m.repair=
y,u.add(y,l.monotonic()),h.then(({answer:g})=>{g?.outcome==="held"&&m.repair!==y&&this.#u(e)}),await p,u.delete(y),m.repair===
y&&(m.repair=void 0)}releaseIfGranted(e){this.#m(e.claim).release=e}async releaseAndSpend(e){let{claim:n,copies:r}=e,{token:o,
settings:s}=n,i=this.#m(n);i.release=e;let{repair:a}=i;if(a){let{background:u}=this.#e,d=Math.max(1,a.until-u.monotonic());
await P(u,d,a.settled()).catch(()=>{i.repair=void 0})}let c={token:o,keepFor:e.keepFor?.()??0,recordTtl:dc(s)},l=await this.#l(
"quorum-release",n,c,r?.on(this));return l.outcome==="freed"&&this.#f(o),this.#r.has(o)&&l.outcome!=="forced"?{...l,outcome:"\
freed"}:l}#f(e){let n=this.#r.add(e),[r]=n;n.size>yk&&n.delete(r)}forgetFreed(e){this.#r.delete(e)}async release(e,n){return(await n(
()=>this.releaseAndSpend(e))).outcome}cleanUpAfter(e,n,r,o){let{background:s,cleanUps:i}=this.#e,a=s.monotonic(),c=new ui(
this.#e,this,{vote:e,request:n,timeout:r,isNeeded:o});return i.add(c,a),c.settled().then(()=>i.delete(c)),ye(n.claim.settings.
waitUntil,c.settled())}isOverloaded(){let e=this.#e.background.monotonic();for(let n of this.#o)n.until<e&&this.#o.delete(
n);return this.#o.size>=gk}async cleanUpAsPending(e){let{claim:n}=e,r=this.#s.get(n.keys);if(r!==void 0&&!await r){this.
releaseAndSpend(e).catch(()=>{});return}let{ttl:s,commandTimeout:i}=n.settings,a={until:this.#e.background.monotonic()+s+
i},c=Re(this.#e,e,{servers:[this]});this.#o.add(a),this.#s.set(n.keys,c),await c,this.#o.delete(a),this.#s.delete(n.keys)}query(e){
return this.#l("quorum-query",e,{})}async take(e,n){let{token:r,settings:o}=e,{ttl:s,recordTtl:i}=o,a=await this.#l("for\
ce",e,{token:r,ttl:s,recordTtl:i,expected:n});return a.outcome==="granted"&&this.#u(e),a}scan(e,n){return this.runner.scan(
e,n)}};function qq(t,e){(!Array.isArray(t)||!t.length)&&He("The first argument of quorum()",t,"a non-empty array of adapters");
let n=t.map(Wr),r=n.length;if(new Set(n).size<r)throw new E("The same adapter was passed to quorum() twice, so it would \
have two votes. Remove the duplicate.");let o=ve(e??{},"options",["quorum","timeout","maxTtl"]),s=Math.floor(r/2)+1,{quorum:i=s}=o;
(!Number.isInteger(i)||i<s||i>r)&&S("quorum",i,`an integer from ${s} (the majority) to ${r}`);let a=o.timeout===void 0?void 0:
L("timeout",o.timeout,1,1/0),c=o.maxTtl===void 0?void 0:L("maxTtl",o.maxTtl,0,1/0);return{size:r,majority:i,holdfastVersion:v,
open:l=>{let u=n.map(d=>new di(d,l,c));return wp(new ai(l,u,i,a),c)}}}var jt=class extends Error{name="SingleFlightError";code="FAILED";lockName;constructor(e,n){super(`Another caller failed\
 to compute ${JSON.stringify(e)}.`,n),this.lockName=e}static[Symbol.hasInstance](e){return Object(e).name==="SingleFligh\
tError"&&Object(e).code==="FAILED"}};var mi=class{sharesFailures;longestPause;endsAtFirstFence;resultsAfter;failuresAfter;callsAtLastRead;callsAtLastBusy;#e;constructor({
sharesFailures:e,longestPause:n,endsAtFirstFence:r,resultsAfter:o,calls:s}){this.sharesFailures=e,this.longestPause=n,this.
endsAtFirstFence=r,this.resultsAfter=o,this.failuresAfter=o===0?void 0:o,this.#e=s}onRequest(){this.callsAtLastRead=this.#e()}onBusy(){
this.callsAtLastBusy=this.callsAtLastRead}onFence(e){this.failuresAfter??=e,this.resultsAfter??=e}};var Ek={...pr,...Ji};function fi({transport:t,clock:e}){return new at(t,e,Ek)}function Hr({fence:t,result:e}){return{outcome:"served",fence:t,result:e}}var bk=2,pi=class{#e;#t;#n;#r;#o;#s=!1;#i=!1;#a=0;#c;constructor(e,n,r){
this.#r=e,this.#e=n,this.#t=fi(n.runner),this.#n=r}get tag(){return this.#e.tag&&":0"}get longestPause(){return this.#c?.
longestPause??1/0}#l=e=>{this.#c&&e===en||(e&&this.#a++,this.#s=!0,this.#i=!1,this.#r.wake())};leave(){return this.#o?.delete(
this.#l),this.#o=void 0,this.#c?.leave?.()}async attempt(e){if(!this.#c||this.#s)return this.#m(e);let n=await this.#c.attempt(
e);if(n.outcome!=="granted")return n;let r=await this.#m(e);return r.outcome==="busy"?{outcome:"spent"}:r}async#m({claim:e,
wantsTimeLeft:n,send:r}){let o=this.#r,{keys:s,settings:i,token:a}=e,{sharesFailures:c,resultsAfter:l,failuresAfter:u}=this.#n;
o.waits&&this.tag&&i.fair!==!1&&(this.#o??=this.#e.channels.listen(oo(s.lock),this.#l)),this.#s=!1,this.#n.onRequest();let d=await this.#t.
script(r,"flight-acquire",ro(s),{token:a,ttl:i.ttl,recordTtl:i.recordTtl,wantsTimeLeft:n,resultsAfter:l,failuresAfter:c?
u:void 0}),{outcome:m,fence:f}=d;if(m==="kept"&&this.#i&&this.#o?.resubscribe(o),this.#i=!1,m==="kept"||m==="failed")return Hr(
d);if(m==="granted"&&!f)throw ee([m]);return m==="granted"||m==="spent"?{...d,outcome:m}:this.#u(d,{wantsTimeLeft:n})}#u(e,{
wantsTimeLeft:n}){let r=this.#n;if(r.onBusy(),r.onFence(e.fence??0),r.endsAtFirstFence)return Hr(e);let o=e.outcome==="f\
lying";o&&this.#d&&(this.#c??=this.#e.begin(this.#r)),this.#c&&this.#r.wake();let{left:s,owner:i}=e,a=o?this.#f():void 0;
return{outcome:"busy",left:s,owner:i,neverExpires:n&&s<0,pause:a}}get#d(){let{sharesProcess:e,wakeups:n}=this.#e.transport,
r=!e&&!n?.independent;return!!this.#o&&(r||this.#a>=bk)}#f(){let e=this.#o;if(e?.subscribe(this.#r),!!e?.isSubscribed)return this.#i=
!this.#s&&!this.#c,Math.min(e.heartbeat,this.#n.longestPause)}};var kk=t=>t(1/0),Rk={replies:{outcomes:["free"]}},hi=class{#e;#t;#n;#r=!1;constructor(e,n){this.#e=e,this.#t=e.quorum,this.#n=
n}begin(e){let n=this.#e.begin(e);return{attempt:o=>this.#o(o,n),hasReleased:()=>this.#r||!!n.hasReleased?.()}}async#o(e,n){
let{claim:r,send:o}=e,s=this.#n;this.#r=!1,s.onRequest();let i=await(s.resultsAfter===void 0?this.#a(r,o):this.#c(r,o)).
catch(()=>{});if(i)return i;let a=await n.attempt(e);if((a.outcome==="busy"||a.outcome==="split")&&s.onBusy(),a.outcome!==
"granted"||s.resultsAfter===void 0)return a;let c;try{c=await this.#c(r,o)}catch(l){throw this.#s(r),l}return!c||c.result===
void 0&&s.callsAtLastBusy===void 0?a:(this.#s(r),c)}#s(e){this.#r=!0,Re(this.#t.context,{claim:e,purpose:"undo"})}#i({runner:e},n,{
keys:r},o,s){return fi(e).script(kk,n,ro(r),o,s)}async#a(e,n){let{majority:r}=this.#t,o=a=>this.#i(a,"flight-query",e,{wantsFence:!0},
Rk),s=a=>{let c=a.flatMap(({answer:l})=>l?.fence??[]);return c.length<r?void 0:{lastFence:Math.max(...c)}},{lastFence:i}=(await this.#t.
decide(e.settings,n,o,s)).verdict;this.#n.onFence(i)}async#c(e,n){let{servers:r,majority:o}=this.#t,s=d=>this.#i(d,"flig\
ht-query",e,{wantsFence:!1}),i=(d,m)=>{let f=d.flatMap(({answer:g})=>g?.fence?[g]:[]),h=({fence:g})=>f.filter(k=>k.fence===
g).length,[p]=f.sort((g,k)=>h(k)-h(g)),y=p?h(p):0;if(y>=o)return{found:p};if(!(y+m>=o)){if(ae(d)>r.length-o)throw this.#t.
outage(d);return{}}},{found:a}=(await this.#t.decide(e.settings,n,s,i)).verdict,c=this.#n,l=a?.fence??0;if(a?.outcome===
"kept"&&l>(c.resultsAfter??0))return Hr(a);let u=c.sharesFailures&&l>(c.failuresAfter??1/0);return c.onFence(l),a?.outcome===
"failed"&&u?Hr(a):void 0}async publish(e,{value:n,ttl:r},o){let{servers:s,majority:i}=this.#t,a={token:e.token,resultTtl:r,
result:n},c=l=>this.#i(l,"flight-store",e,a).catch(u=>{throw uo(T(u),n)});await this.#t.decide(e.settings,o,c,l=>{let u=C(
l,"held").length>=i,d=C(l,"gone").length>s.length-i;return u||d?l:void 0})}};var Sk=1e3;function pc({began:t,settings:e}){return t+e.wait-Math.min(Sk,e.wait/4)}var mc=class{leader;retrying=new Set;failing=new Set;waitersLike(e){
return e.sharesFailures?this.failing:this.retrying}share(e){if(!e)return;let n="text"in e||e.isOutage;for(let r of n?[this.
retrying,this.failing]:[this.failing]){for(let o of r)o(e);r.clear()}}},Ep=new WeakMap;function bp(t){let e=Ep.get(t)??new fc(
t);return Ep.set(t,e),e}var fc=class{calls=0;#e;#t=new Map;constructor(e){this.#e=e}async joinOrLead(e,n,r){let o=pc(n);
for(await void 0;;){let s=this.#t.get(e)??new mc;this.#t.set(e,s);try{if(this.#e.isClosed)throw Se();let i=o-this.#e.clock.
monotonic(),{leader:a}=s;if(!a)return this.#n(e,s,n,r);if(i<=0)return r();let c=await Ok(this.#e,n.settings,i,s.waitersLike(
n));n.sawHolder(s.leader?.holder??a.holder);let l=Tk(n,c);if(l)return l}catch(i){throw this.#r(e),i}}}async#n(e,n,r,o){let s=!0,
i=l=>{if(!s)return;s=!1,n.leader=void 0,n.share(l);let u=this.#t.get(e)??n;if(this.#t.set(e,u),u!==n)for(let d of[...n.retrying,
...n.failing])d(void 0);this.#r(e)},a=()=>{s&&this.#t.get(e)===n&&this.#t.delete(e)};n.leader=r;let c;try{return c=await o(
{resign:i,stopAdmitting:a}),c}finally{i(c)}}#r(e){let n=this.#t.get(e);if(!n||n.leader)return;let[r]=n.retrying.size?n.retrying:
n.failing;r?r(void 0):this.#t.delete(e)}};function Tk(t,e){if(e&&!(t.number>(e.lastCallServed??1/0))){if("text"in e)return{
text:e.text,fence:e.fence};if("thrown"in e&&e.isOutage)return{thrown:e.thrown};if("thrown"in e&&t.sharesFailures)return{
thrown:t.errorFor(e.thrown)}}}async function Ok(t,{signal:e},n,r){let o=()=>{},s=new Promise(a=>{o=a});r.add(o);let{clock:i}=t;
try{return await un(t,e,i.monotonic()+n,a=>P(i,n,s,a).catch(()=>{}))}finally{r.delete(o)}}var Ak=5e3,xk=1,yi=class{settings;began;number;isUnconfirmed=!1;#e;#t;#n;#r;#o;#s;#i;#a;constructor(e,n,r,o){let{store:s,
clock:i}=e,{quorum:a}=s;this.#e=e,this.#t=n,this.#n=o,this.#r=bp(e),this.#o=new Ot(e,r),this.#s=a?s:void 0,this.#i=o.share??
(a?.servers??[s]).every(({transport:c})=>c?.sharesProcess),this.settings=r,this.began=i.monotonic(),this.number=++this.#r.
calls}get holder(){return this.#a?.holder}sawHolder(e){e&&(this.#a={holder:e})}get sharesFailures(){return this.#n.sharesFailures}errorFor(e){
return e instanceof jt?e:new jt(this.#t.name,{cause:e})}async run(e){let{decode:n,accept:r,fresh:o}=this.#n,s=o?void 0:0;
for(;;){let i=await this.#l(e,s);if("thrown"in i)throw i.thrown;if("result"in i)return i.result;if("text"in i){let a=await n(
i.text);if(await r(a))return a}this.#c&&this.sawHolder(this.holder??{}),s=i.fence}}get#c(){return this.settings.wait>0&&
this.#e.clock.monotonic()>pc(this)}#l(e,n){let r=o=>this.#m(e,n,o);return!this.#i||n===void 0?r():this.#r.joinOrLead(`${n}\
 ${this.settings.maxOutage} ${this.#t.lock}`,this,r)}async#m(e,n,r){let o=this.#u(n),s=this.#s&&new hi(this.#s,o),i=this.#d(
o,s);this.#a=i.report;let a;try{a=await At(i)}catch(p){if(i.report.hasReachedLimit)return{thrown:p,isOutage:!0};throw p}
if(a.outcome==="served")return this.#f(a,o);let c=le.granted(this.#e,i,a);this.sawHolder({owner:this.settings.owner}),c.
signal().addEventListener("abort",()=>r?.resign());let u=n!==0?{ttl:xk,value:Pl(a.fence)}:void 0,{outcome:d,stored:m}=await this.#p(
e,c,u,r);d.lastCallServed=this.#r.calls;let f=()=>c.signal().aborted?void 0:m;s?await this.#h(s,c,f()):c.result=f;let h=await c.
releaseQuietly();if(h&&"text"in d)throw Ao(h,d.result);return s||(this.isUnconfirmed=!c.isFreed),d}#u(e){let{sharesFailures:n,
pause:r}=this.#n,s=this.#i&&!this.#s&&this.settings.wait>0&&e===void 0;return new mi({sharesFailures:n,longestPause:r,endsAtFirstFence:s,
resultsAfter:e,calls:()=>this.#r.calls})}#d(e,n){let{store:r,clock:o}=this.#e,s=c=>Math.min(lo(c,this.settings,o),e.longestPause),
i={begin:c=>new pi(c,r,e)},a={calledAt:this.began,holder:this.holder,outageLimit:this.#o,store:n??i,rejectsFair:!0};return new it(
this.#e,this.#t,{...this.settings,retry:s},a)}#f(e,n){let r=e.fence;return e.result!==void 0?{text:e.result,fence:r,lastCallServed:n.
callsAtLastRead}:n.endsAtFirstFence?{fence:r}:{thrown:new jt(this.#t.name),lastCallServed:n.callsAtLastBusy}}async#p(e,n,r,o){
let{encode:s,decode:i,ttlOf:a,sharesFailures:c}=this.#n,l=n.fence,u=m=>Rp(n,$(this.#e.store,this.#t.name,"store the resu\
lt of",m)),d=xt(n);n.onEnd=()=>o?.stopAdmitting();try{let m=await e(d),f=await s(m);$e(f,1/0)||He('The result of "encode\
"',f&&Object(f),"a well-formed string");let h={text:f,fence:l,result:await i(f)},p=a(m);return p===0?{outcome:h,stored:r}:
{outcome:h,stored:{ttl:p,value:_l(l,f),refused:u,instead:r}}}catch(m){return{outcome:{thrown:xo(m,n.signal())},stored:c?
{ttl:Ak,value:Ll(l),refused:u}:void 0}}finally{n.onEnd=void 0}}async#h(e,n,r){if(!r)return;let{store:o,clock:s}=this.#e,
{commandTimeout:i}=this.settings,a=s.monotonic()+Math.min(n.left()/2,i);try{await ke({store:o,clock:s,name:this.#t.name,
commandTimeout:i,until:a},"store the result of",c=>e.publish(n.claim,r,c))}catch(c){Rp(n,c),this.isUnconfirmed=!0,await this.#h(
e,n,r.instead)}}};function Rp(t,e){t.emit({type:"failed",during:"release",error:e})}var Tp=["keep","encode","decode","onFailure","fresh","accept","share"],jr=30*864e5,Sp=1e3,Ck=t=>t===void 0?"":JSON.stringify(
t),vk=t=>t===""?void 0:JSON.parse(t);function Op(t){let{keep:e,encode:n=Ck,decode:r=vk,onFailure:o="retry",fresh:s=!1,accept:i=()=>!0,
share:a,...c}=t??{};o!=="retry"&&o!=="fail"&&S("onFailure",o,'"retry" or "fail"');for(let[f,h]of Object.entries({encode:n,
decode:r,accept:i}))typeof h!="function"&&S(f,h,"a function");for(let[f,h]of Object.entries({fresh:s,share:a??!0}))typeof h!=
"boolean"&&S(f,h,"a boolean");_k(c);let l=o==="fail",u=typeof e=="function"?void 0:Pk(e),d=Math.min(u===void 0?Sp:(u||jr)/
2,l?Sp:jr);return{encode:n,decode:r,accept:i,fresh:s,share:a,sharesFailures:l,ttlOf:f=>u??Lk(e(f)),pause:d}}function _k({
fence:t,fair:e}){if(t===!1)throw new E("singleFlight does not support fence: false, because it orders results by fencing\
 token.");if(e===!0)throw new E("singleFlight does not support fair: true. All waiters get the same result, so remove th\
e option.")}function Lk(t){if(Number.parseFloat(`${t}`)<0)return 0;let e=typeof t=="string"?Ye(t):t;return typeof e=="nu\
mber"&&e>jr?jr:L("keep",Number.isFinite(e)?Math.floor(e):t,0,1/0)}function Pk(t){if(t===void 0)throw new E('"keep" is re\
quired: how long to cache the result, such as "5m" (at most 30 days).');return rn("keep",t),L("keep",t,0,jr)}var Nk='Every caller gets the result. To skip the work instead, use request() with "skipIfHeld".';async function qF(t,e,n,r){
return io("singleFlight",n,["skipIfHeld","ifAvailable"],Nk),await Ap(t,e,n,r).result}async function FF(t,e,n){lr(n);let r={
keep:0,encode:()=>"",decode:()=>{},accept:()=>!0,onFailure:"retry"},{call:o,result:s,store:i}=Ap(t,e,{...n,...r,fresh:!0,
share:!1},()=>{});if(await s,!o.isUnconfirmed)return;let a=T("the release was not confirmed");throw $(i,e,"delete the re\
sult of",{...a,hint:"Call deleteResult again"})}function Ap(t,e,n,r){let{context:o,settingsFor:s,keysFor:i,watch:a}=Yc(t,
"singleFlight");if(typeof n=="function")throw new E('Options with "keep" go before the callback: singleFlight(locks, nam\
e, { keep: "5m" }, compute).');typeof r!="function"&&S("compute",r,"a function"),lr(n);let c=Op(n),l=s({...n,fence:!0},{
heldBy:"callback",extraOptions:Tp});if(l.limit>1||l.steal)throw new E('singleFlight does not support "limit", "mode" or \
"steal", because one caller computes the result for all.');let u=new yi(o,i(e),l,c),d=a?a(e,r,m=>u.run(m),"served",l):u.
run(r);return{call:u,result:ye(l.waitUntil,d),store:o.store}}export{Xn as LockBackendError,zn as LockClosedError,Ae as LockError,Et as LockLostError,E as LockOptionsError,wt as LockTimeoutError,
qP as LocksObject,jt as SingleFlightError,$v as clientOptions,ng as createLocks,KD as database,FF as deleteResult,FP as durableObject,
Fv as ioredis,Br as isLockError,cP as memory,AM as mongoClientOptions,OM as mongodb,VD as mysql2Options,QD as pgOptions,
qq as quorum,qF as singleFlight,eL as upstash};
