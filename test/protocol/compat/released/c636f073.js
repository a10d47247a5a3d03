var vl=Symbol.for("holdfast"),Pe=class extends Error{constructor(e,n={}){super(e,n),Object.assign(this,n),Object.defineProperty(
this,vl,{value:!0})}static[Symbol.hasInstance](e){return Fy(e,this)}},Lt=class extends Pe{name="LockTimeoutError";code="\
TIMEOUT"},Cl=new WeakMap,Pt=class extends Pe{name="LockLostError";code="LOST";constructor(e,{result:n,...r}={}){super(e,
r),Cl.set(this,n)}get result(){return Cl.get(this)}},Er=class extends Pe{name="LockBackendError";code="BACKEND"},w=class extends Pe{name="\
LockOptionsError";code="OPTIONS"},br=class extends Pe{name="LockClosedError";code="CLOSED"};function Fy(t,e){if(Object.prototype.
isPrototypeOf.call(e.prototype,Object(t)))return!0;if(!Fe(t))return!1;let n=Object.getPrototypeOf(e)===Pe;return e===Pe||
n&&Reflect.construct(e,[""]).code===t.code}function Fe(t,e){let{[vl]:n,code:r}=Object(t);return n===!0&&(!e||typeof e=="\
number"||r===e)}var ua=class{#e;constructor(e){this.#e=e}cancel(){this.unref(),clearTimeout(this.#e)}unref(){this.#e?.unref?.()}};function _l(t){
return[0,1,2,3,4,5,6,7].map(e=>Math.floor(t/64**e)%64)}function $y(t){let e=[..._l(Date.now()),..._l(performance.now()*1e6)],
n=crypto.getRandomValues(new Uint8Array(t));for(let r=0;r<t;r++)n[r]=n[r]^e[r%e.length];return n}var dn={now:()=>Date.now(),
monotonic:()=>performance.now(),timer:(t,e)=>new ua(setTimeout(e,Math.min(Math.max(t,0),2147483647))),random:()=>Math.random(),
randomBytes:$y};var P="0.3.0",ye='Keep one version of holdfast, and run "npm ls holdfast" to find the other';function Uy(t){return t("defineCommand")?"ioredis":t("createScript")?"upstash":t("sendCommand")?t("EVAL")?"node-redis":"\
command":(t("customCommand")||t("send"))&&t("get")?"command":void 0}function To(t){if(Array.isArray(t))throw new w('Expe\
cted an adapter but got an array. Pass one adapter, such as ioredis(client), or combine several with "holdfast/quorum".');
let e=r=>typeof Object(t)[r]=="function",n=Uy(e);if(n){let r=n==="upstash"?"upstash(client)":"the adapter";throw new w(`\
Expected an adapter but got a raw client. Wrap it in ${r} from "holdfast/${n}".`)}if(!e("set")||!e("eval"))throw new w("\
Expected an adapter. Call the one for your backend and pass its result, such as ioredis(client), durableObject(env.LOCKS\
), upstash.fromEnv(env), database(pool) or memory().");return da(t),t}function da({holdfastVersion:t=P}){if(t!==P)throw new w(
`holdfast ${P} cannot use an adapter or a quorum from holdfast ${t}. ${ye}.`)}var $e={min:100,max:1e3,factor:1.12,jitter:.5},Hy=5;function mn(t,e,n){let r=Math.min(n.max,n.min*n.factor**(t-1));return fa(
Math.min(n.max,ma(r,e,n)))}function ma(t,e,{jitter:n}=$e){return t*(1+n*(2*e-1))}function fa(t){return Math.max(Hy,Number(
t)||0)}var Wy={ms:1,s:1e3,m:6e4,h:36e5},jy=[[/^(|ms|msecs?|milliseconds?)$/i,1],[/^(s|secs?|seconds?)$/i,1e3],[/^(m|mins?|minutes?)$/i,
6e4],[/^(h|hrs?|hours?)$/i,36e5],[/^(d|days?)$/i,864e5],[/^(w|weeks?)$/i,7*864e5]];function rt(t){let[,e,n=""]=/^(\d+|\d*\.\d+) *([a-z]*)$/i.
exec(t.trim())??[],[,r=Number.NaN]=jy.find(([s])=>n!=="M"&&s.test(n))??[],o=Number(e)*r;return o===1/0?Number.NaN:Number.
isInteger(o)?o:Number(o.toFixed(3))}function Oo(t){return Number.isNaN(Number(t))}var By=[1800,3600,7200,21600,43200,86400,
604800,2592e3];function xo(t){return typeof t!="number"&&typeof t!="string"?!1:By.includes(Number(t))}function It(t){if(t>
864e5&&t%864e5===0)return`${t/864e5}d`;let[e,n]=Object.entries(Wy).reverse().find(([,r])=>t>=r&&t%r===0)??["ms",1];return`${t/
n}${e}`}var ha="t[\\w-]{22}";var Co=new RegExp(`^[.?]?${ha}(?::|:(\\*|\\d+)(?:\\*(\\d{1,3}))?)?(?: (.*))?$`,"s"),Ll="ABCDEFGHIJKLMNOPQRSTUVWXYZabcdef\
ghijklmnopqrstuvwxyz0123456789-_",Gy=528,Ky=10;function Qy({limit:t,weight:e}){let n=`:${t===1/0?"*":t}`;return e>1||t===
1?`${n}*${e}`:n}var Ao=class{#e;#t=new Uint8Array;#n=0;#r=0;constructor(e){this.#e=e}mint(e,n="",r){let o=this.#e.now();
(this.#n===this.#t.length||Math.abs(o-this.#r)>Ky)&&(this.#r=o,this.#t=this.#e.randomBytes(Gy),this.#n=0);let i=[];for(let l=this.#n+
22;this.#n<l;this.#n++)i.push(Ll.charCodeAt(this.#t[this.#n]%Ll.length));let c=`t${String.fromCharCode(...i)}${r?.isShared?
Qy(r):n}`;return e?`${c} ${e}`:c}},pa="list:";function Il(t){let e=F(t[0]),n=pa+t.map(r=>r.split(" ")[0]).join(",");return e?
`${n} ${e}`:n}function Nl(t){if(!t.startsWith(pa))return[t];let[e=""]=t.split(" ",1),n=t.slice(e.length);return e.slice(
pa.length).split(",").map(r=>r+n)}var ya=t=>t[0]==="t"&&Co.test(t),Dl=t=>t[23]===":",Ml=t=>t[0]==="?",ot=t=>t[0]===".",vo=t=>ot(
t)&&ya(t.slice(1)),st=(t,e)=>t===e||t==="?"+e,Ue=t=>t.replace(/^[.?]/,""),L=t=>t.slice(0,23),ge="sub(1, 23)";function ql(t){
let e=/^[.?]?(t[\w-]+)/.exec(t)?.[1];return e?.length===23?e:void 0}var Fl="match('^([.?]?)(t[%w_-]+)')",F=t=>Co.exec(t)?.[3]||
void 0,$l="match('^[.?]?(t[%w_-]+):?[%d*]* (.*)$')",_o=t=>/^[.?]?t[\w-]+:/.test(t),Lo="find('^[.?]?t[%w_-]+:')",Nt=(t="")=>/^\??t[\w-]+:0/.
test(t),kr="find('^%??t[%w_-]+:0')",Pl={isShared:!1,limit:1,weight:1};function ie(t){if(t.length<=24)return Pl;let[,e="0",
n="1"]=Co.exec(t)??[];return e==="0"?Pl:{isShared:!0,limit:e==="*"?1/0:Number(e),weight:Number(n)}}var Ul="match('^t[%w_\
-]+:(%*?%d*)%*?(%d*)')",Hl=t=>Co.exec(t)?.[2]!==void 0,Wl=(t,e)=>`.${L(t)}#${e}`,jl=`'.' .. other:${ge} .. '#' .. number`,
Bl=t=>`t${t}:`,Gl="'t' .. fence .. ':'",fn=(t="")=>/^t(\d+):$/.exec(t)?.[1],Po="match('^t(%d+):$')";var Vy="<malformed address> (check its scheme, remove any quotes, which docker run --env-file keeps, and percent-encode \
its password)",Yy=/getaddrinfo \w+ |parse URL from |Invalid URL: |includes credentials: |connection string: |for url \((?=\S*password=)/,
Xy=/connect E[A-Z]+ /,zy=/^\/+[^/]*[:@]/,Jy=/\b\w+:\/\/(<secret>@)?/,Zy=/\[[\da-f:.]+\]/i,eg=/:(?:\d{0,5}|(\d{4,5}):\1|undefined|NaN|\$[{(]?(?:[A-Z_]+_|PG)?PORT[})]?)(?=[/,"')]|:?$)/g;
function tg(t){let e=t.replace(Jy,"").replace(Zy,"").replace(eg,"");return/[:@=]/.test(e)}function Kl(t,e,n){let r=e.exec(
t);if(!r)return t;let o=r.index+r[0].length,s=t.slice(o),[i=""]=s.trim().split(/\s/,1);return n(i)||/password ?=|"password"/i.
test(s)?t.slice(0,o)+Vy:t}function Ql(t){let e=Kl(t,Yy,tg);return Kl(e,Xy,n=>zy.test(n))}var ng="(?<=^|[^A-Za-z_-]|\\\\[a-z]|(?:%|\\\\x|\\\\u00)[\\dA-Fa-f]{2})",rg=/^[a-z]+([_-][a-z]+)+$/;function Yl(t){let e=new RegExp(
`${ng}${ha}(?![\\w-])`,"g");return t.replace(e,n=>rg.test(n)?n:"<token>")}function Dt(t){return Yl(t).replace(/:\/\/[^\s"/?]*@/g,
"://<secret>@").replace(/:\/\/[^\s"']*/g,e=>e.replace(/^.*@/,"://<secret>@")).replace(/(Bearer )[^\s"']+/gi,"$1<secret>")}
function og(t){return Yl(t).replace(/(password ?= ?)[^\s&]+/gi,"$1<secret>")}function ga(t){let e=t.indexOf("://"),n=t.lastIndexOf(
"@"),r=e>=0&&n>e;return og(r?`${t.slice(0,e)}://<secret>${t.slice(n)}`:t)}var Vl=1e3;function Rr(t){return t.length>Vl?`${t.
slice(0,Vl)}\u2026 (${t.length} characters)`:t}function pn(t){return t.replace(/(^|[^.])\.+$/,"$1")}function hn(t){return Rr(
ga(`${JSON.stringify(t)}`))}var sg=/([?&](?:_token|authToken)=)[^\s&)]+/g;function I(t,e=3){try{let{message:n,code:r,cause:o,
errors:s}=Object(t),i=o??s?.[0],a=`${n||r||t}`.replace(/, command was:[\s\S]*/,""),c=Ql(Dt(a)).replace(sg,"$1<secret>"),
l=i&&e?I(i,e-1):"";return l&&l!=="[object Object]"?`${c}: ${l}`:c}catch{return"an unreadable error"}}var S="+",z=".",ae="!",yn=",",we=16,it=24,Sr=8*it,Ee=Sr-it,Mt=8,J=3e4,Tr=Mt+13,Or=32*Tr,at=17e11,G=1e12,qt=3e3,gn=11e3,xr=gn+
1e3,Ar=6e4,wn=200,Ie=2e4,Cr=.5,En=.25,Io=64,bn=1e3,No="holdfast:flight.",Do=257,Mo=2147483647,qo="stored",kn="ended";var K="fence.7t5:",se="queue.b0v5:",ct="result.qdb:",We="shared.nla:",wa=[K,se,ct,We],je=({lock:t,record:e})=>[t,e,se+t],
Rn=t=>[...je(t),We+t.lock],Ft=({lock:t,record:e})=>[t,e,ct+t];function Fo(t){return No+$o(t,(e,n)=>(e*Do+n)%Mo)}function $o(t,e,n=0){
let r=n;for(let o=0;o<t.length;o++){let s=t.codePointAt(o);if(s<128){r=e(r,s);continue}let i=1;for(s>2047&&(i=2),s>65535&&
(i=3,o++),r=e(r,65408>>i&255|s>>6*i);i-- >0;)r=e(r,128|s>>6*i&63)}return r}function He(t,e){return typeof t!="string"||t.
length>e||/\p{Cs}/u.test(t)?!1:t.length*3<=e||$o(t,n=>n+1)<=e}function Uo(t,e){if(!e||!He(e,1024)||!He(t,1024))return;let n=t+
e;if(!wa.some(r=>n.startsWith(r)))return{name:e,lock:n,record:K+n}}var Xl=5e3,Ea=80;function ig(t){let e=ga(t);return e.length<=Ea?JSON.stringify(e):`${JSON.stringify(`${e.slice(0,Ea)}\u2026`)}\
 (${t.length} characters)`}function ba(t){if(typeof t=="string")return ig(t);if(typeof t=="bigint")return"a BigInt";if(Object(
t)!==t)return String(t).slice(0,Ea);let e=Object.prototype.toString.call(t).slice(8,-1);return e==="Object"?"an object":
e==="Array"?"an array":`a value of type ${e}`}function Be(t,e,n){throw new w(`${t} must be ${n}, but got ${ba(e)}.`)}function R(t,e,n){
Be(`"${t}"`,e,n)}function Ho(t,e,n,r){let o=n.find(s=>Object(e)[s]!==void 0);if(o)throw new w(`${t}() does not support "${o}\
". ${r}`)}function Wo(t,e){let n=typeof e=="number"||typeof e=="string"?Number(e):0;n>0&&n<1e3&&R(t,e,`"${n}s" or "${n}m\
s" (a bare number below 1000 is ambiguous)`)}function $t(t,e){if(Wo(t,e),!xo(e))return;let n=Number(e);R(t,e,`"${n}s" or\
 "${n}ms" (without a unit, this number looks like seconds)`)}function Ge(t,e,n,r,o,s,i=String){if(typeof n=="number"&&n>=
r&&n<=o)return n;let a=o===1/0?`of at least ${i(r)}, or Infinity`:`from ${i(r)} to ${i(o)}`;R(t,e,`${s} ${a}`)}var vr=t=>Number.
isSafeInteger(t)||t===1/0?t:void 0;function v(t,e,n,r){let o=typeof e=="string"?rt(e):e;return Ge(t,e,vr(o),n,r,'a durat\
ion (whole milliseconds, or a string such as "250ms", "30s", "5m" or "1h")',It)}function Sn(t){return Wo("ttl",t),v("ttl",
t,20,864e5)}function ka(t,e){let n=Object.getPrototypeOf(Object(t));if(n===Object.prototype||n===null)return;let r=e.find(
o=>o in n&&!Object.hasOwn(Object(t),o));if(r)throw new w(`The option "${r}" is inherited, as from a class's getter. Pass\
 it in a plain object.`)}function zl({length:t},e){if(!(t>0))throw new w(`With "ifAvailable", the callback also runs if \
the lock is held, so it must declare a parameter for the lease. ${e}`)}function be(t,e,n){let r=Object.keys(Object(t)),o=!r.
length&&Object.prototype.toString.call(t)!=="[object Object]";typeof t=="function"&&R(e,t,"an object (the callback is th\
e last argument of request)"),(Object(t)!==t||o)&&R(e,t,"an object"),ka(t,n);let s={};for(let i of r){let a=Object(t)[i];
if(a!==void 0){if(!n.includes(i))throw new w(`Unknown option ${ba(e==="options"?i:`${e}.${i}`)}. Valid options: ${n.join(
", ")}.`);s[i]=a}}return s}function Ra(t,e){let n=Uo(t,e);if(n)return n;let r="string of 1 to 1024 bytes";throw(typeof e!=
"string"||!e)&&Be("The lock name",e,`a ${r}, such as "invoice:42"`),He(e,1024)||Be("The lock name",e,`a well-formed ${r}`),
new w(`The lock name ${ba(e)} is reserved. With its prefix, it must not start with ${wa.join(" ")}`)}function Jl(t,e){if(e.
length>Xl)throw new w(`A call can have at most ${Xl} names, but got ${e.length}. Pass them in smaller batches, or use on\
e name for all of them.`);return Array.from(e,n=>Ra(t,n))}var Sa=1e4,ag=9e5,cg=3650*864e5;function jo(t,{heldBy:e,expires:n=!1}){let{minHold:r=0,ttl:o=3e4}=t,s=Math.max(o,r),{limit:i,
weight:a,isShared:c}=lg(t),l=t.maxHold==null?Math.max(ag,s):ug(t,o),u=e==="lease"&&r>0,{renew:d=!n&&!u}=t,{wait:m=Sa,maxAttempts:f=1/0,
retry:p=$e,fence:h=!0}=t;return{wait:m,maxOutage:t.maxOutage,maxAttempts:f,retry:p,renew:d,fence:h,fair:t.fair,owner:t.owner,
signal:t.signal,waitUntil:t.waitUntil,skipIfHeld:t.skipIfHeld,ifAvailable:!!(t.ifAvailable||t.skipIfHeld),ttl:s,minHold:r,
maxHold:l,heldBy:e,outlastsMaxHold:e==="callback"&&t.maxHold==null,limit:i,weight:a,isShared:c,steal:t.steal??!1,commandTimeout:Math.
min(t.commandTimeout??5e3,s),recordTtl:s+(l===1/0?864e5:Math.min(l,cg))+36e5}}function lg(t){let{mode:e,limit:n=e==="sha\
red"?1/0:1,weight:r=1,steal:o}=t,s=t.weight!==void 0,i=s||n>1;if(i&&(o||e==="exclusive")){let a=o?"steal: true":'mode: "\
exclusive"';throw new w(`${a} allows only one holder. Remove ${s?'"weight"':'"limit" or "mode"'}.`)}if(s&&t.limit===void 0)
throw new w('"weight" is a number of permits. Add "limit", the number of permits that the lock has.');return r>n&&R("wei\
ght",r,`at most "limit", which is ${n}`),{limit:n,weight:r,isShared:i}}function ug(t,e){let n=v("maxHold",t.maxHold,1,1/0);
if(n>=e)return n;let r=It(e);return t.ttl!==void 0&&R("maxHold",t.maxHold,`no shorter than "ttl", so at least ${r}`),Oo(
t.maxHold)||R("maxHold",t.maxHold,`"${n}s" or "${n}ms" (below ${r}, it needs a unit)`),n}function Zl(t,{retry:e},n){let r=typeof e==
"function"?e(t):mn(t,n.random(),e);return typeof r=="string"?rt(r)||Number(r):r}function Ne({ifAvailable:t,wait:e}){return!t&&
e>0}function lt(t){return t.maxOutage!==void 0&&!Ne(t)}var E=class extends Error{name="AdapterError";constructor(e,n={}){super(e,n);let{cause:r,...o}=n;Object.assign(this,o)}},
Ta=t=>Object(t).name==="AdapterError";function ut(t){if(Ta(t))return t;let{definitive:e,hint:n}=Object(t);return{definitive:e===
!0,hint:typeof n=="string"?n:void 0}}var dg=/is not (a function|iterable|an object|a constructor)|(read|set|access) propert|must be (an? |of type)|Illegal invocation/,
mg={hint:"The client failed, which an outage can also cause. If this persists, check its version, its options and its ad\
apter",isPermanent:!1},eu="Check the server's TLS certificate. To trust its CA in Node.js, set NODE_EXTRA_CA_CERTS",tu="\
Enable TLS on the server, or connect without it",fg=[[/^(CERT_HAS_EXPIRED|ERR_TLS_CERT_ALTNAME|(DEPTH_ZERO_)?SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY))/,
eu,!0],[/invalid peer certificate|certificate is not trusted/,eu,!0],[/server does not support SSL/,tu,!0],[/^ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG) /,
tu,!1],[/^ERR_SSL_\w*(UNSUPPORTED_PROTOCOL|PROTOCOL_VERSION) /,"Use a TLS version that the client and server both suppor\
t",!0],[/^ERR_(INVALID_URL|SOCKET_BAD_PORT) /,"Check the URL",!0]];function _r(t){let{name:e,code:n,message:r}=Object(t);
return e==="ReferenceError"||e==="TypeError"&&(dg.test(r)||/^ERR_INVALID_ARG/.test(n))}function Tn(t){try{if(_r(t))return mg;
for(let e=t,n=0;e&&n<4;n++){let{code:r,message:o,cause:s,sourceError:i,errors:a}=Object(e),c=fg.find(([l])=>l.test(`${r}\
 ${o}`));if(c)return{hint:c[1],isPermanent:c[2]};e=s??i??a?.[0]}}catch{}}var pg=/\b(HTTP|status:?) 429\b|too many requests|temporarily rate-limited/i,hg=1e3,yg=["rate-limited","unanswered","blo\
cked","overtaken"],A=class extends Error{name="FailureError";failure;constructor(e){super(e.text),this.failure=e}};function me(t){
return{kind:"timeout",text:`did not respond within ${Math.round(t)} ms`,hint:"",refused:!1,retryable:!0,situation:"unans\
wered"}}function gg(t){let{digest:e,code:n,$$typeof:r}=Object(t);return typeof e=="string"||n==="NEXT_STATIC_GEN_BAILOUT"||
typeof r=="symbol"}function T(t,e=n=>({text:n})){if(Object(t).name==="FailureError")return t.failure;let{text:n,known:r}=e(
pn(I(t)));if(gg(t))return{kind:"control-flow",text:n,hint:"",refused:!0,retryable:!1,controlFlow:t};let o=ut(t),s=Eg(t,o,
r),i=o.retryAfter===1/0,a=wg(o,n),c=a==="rate-limited"?hg:o.retryAfter;return{...s,text:n,hint:Dt(o.hint??"")||s.hint,retryAfter:i?
void 0:c,endsWait:i,situation:a,marks:o.marks}}function wg({kind:t,retryAfter:e},n){let r=!e&&pg.test(n);return yg.find(
o=>o===t)??(r?"rate-limited":void 0)}function Eg(t,e,n){if(e.kind==="permanent")return{kind:"permanent",hint:"",refused:!1,
retryable:!1};if(e.definitive)return n??{kind:"unknown",hint:"",refused:!0,retryable:!!e.retryAfter};let r=Tn(t);return r?.
isPermanent?{kind:"permanent",hint:r.hint,refused:!1,retryable:!1}:r?{kind:"configuration",hint:r.hint,refused:!1,retryable:!0}:
n||{kind:"unknown",hint:"",refused:!1,retryable:!0}}function Bo(t,e){let n=JSON.stringify(e).slice(1,-1),r=t.text.replaceAll(
e,"<result>").replaceAll(n,"<result>");return new A({...t,text:r})}var On=t=>t>1e15;function H(t){return{mono:t.monotonic(),wall:t.now()}}function dt(t,{mono:e,wall:n}){return Math.max(t.monotonic()-e,t.now()-
n)}var bg=/^(0|[1-9]\d{0,15})$/;function Go(t){let e=typeof t=="string"&&bg.test(t)?Number(t):t;if(!(typeof e!="number"||
!Number.isSafeInteger(e)))return e>=0?e:void 0}var nu=t=>typeof t=="string"&&t[0]==="=";function kg(t){let e=Go(t)??0;return e===
1?["freed",-1,"","="]:On(e)?["granted",Number.MAX_SAFE_INTEGER,e,"="]:t}function ru(t,{outcomes:e,texts:n,counted:r,timed:o,
positioned:s},{mono:i,wall:a}){let c=Array.isArray(t)?t:kg(t);if(!Array.isArray(c)||!e.includes(c[0]))throw U(t);let l=c[0],
u=n?.[l]??"owner",d=r?.includes(l),m=ou(c,d?5:4);if(!m)throw U(u==="result"?[l]:t);let f={outcome:l,left:m.left,fence:m.
fence,owner:void 0,mono:i,wall:a};return f[u]=m.text,d&&(f.waiters=m.waiters),l===o?{...f,fence:void 0,serverTime:m.fence}:
l===s?{...f,fence:void 0,position:m.fence}:f}function ou(t,e){let[,n,r,o,s=0]=t;if(t.length!==e||!nu(o))return;let i=n===
-1||n==="-1"?-1:Go(n);if(i===void 0)return;let a=Go(r);if(r!==""&&!a)return;let c=Go(s);if(c!==void 0)return{left:i,fence:a,
text:o.slice(1),waiters:c}}function su(t){return Array.isArray(t)&&ou(t,t.length)!==void 0}function xa(t){return Array.isArray(
t)&&t.every(nu)}function Aa(t){if(!xa(t))throw U(t);return t.map(e=>e.slice(1))}function U(t){return new Error(`unexpect\
ed response: ${Dt(`${JSON.stringify(t)}`).slice(0,80)}`)}function Ke(t){return t-t/100-2}function xn(t){return Math.min(t/10,25)}function iu(t,e,{ttl:n,renew:r}){let o=r?n/10:xn(
n);return Ke(e.left)-dt(t,e)>o}function au({ttl:t,renew:e,commandTimeout:n}){return Math.max(n,e?t*2/3:t/3)}var Ut=class{mono=-1/0;#e=-1/0;#t;constructor(e){
this.#t=e}left(){return Math.min(this.mono-this.#t.monotonic(),this.#e-this.#t.now())}extend({mono:e,wall:n},r){let o=Math.
min(e-this.#t.monotonic(),n-this.#t.now())+r;return o>this.left()&&(this.mono=e+r,this.#e=n+r),o}};function Lr(t,e,n){let r=t.timer(e,()=>{r=t.timer(0,n)});return{cancel:()=>r.cancel()}}function _(t,e,n,r){return new Promise(
(o,s)=>{let i,a=!1,c=u=>{l(),s(u)},l=()=>{a=!0,i?.cancel(),r?.abandon===c&&(r.abandon=void 0)};if(n.then(u=>{l(),o(u)},c),
r?.cancelled)return s(r.cancelled.reason);r&&(r.abandon=c),i=Lr(t,e,()=>c(new A(me(e)))),a&&i.cancel()})}function Ht(t,e,n,r){
return new Promise((o,s)=>{if(n.cancelled)return s(n.cancelled.reason);let i=l=>{c.cancel(),s(l)},a=()=>{c.cancel(),n.abandon===
i&&(n.abandon=void 0),o()},c=t.timer(e,a);n.abandon=i,r?.(a)})}var Rg={unknown:[1,6,12,24],single:[6,12,24],pool:[1]},mt=class{#e;#t;#n=0;#r=!1;constructor(e,n){this.#e=n,this.#t=Sg(e)}startRelease(){
this.#r=!1}send(e,n){let{clock:r,cancellation:o,startedAt:s,sentAt:i=s,endsAt:a}=n;if(o?.cancelled)return Promise.reject(
o.cancelled.reason);let c=Math.max(1,Math.min(this.#e-(i-s),a-i)),l=this.#s(e,n,c);return _(r,c,l,o).catch(u=>(this.#i(u,
o),this.#o(l,e,n)))}async#o(e,n,r){let{clock:o,cancellation:s,startedAt:i,repeatsInPlace:a,lastRepeatAt:c=1/0}=r,l=e,u=i+
this.#a,d=a?r.endsAt:Math.min(r.endsAt,u),m=Math.min(i+this.#e,d);for(;m<d;){let f=Math.max(m,o.monotonic());if(f>=d||r.
onOverdue?.()==="give up")break;s?.throwIfCancelled(),m=Math.min(f+this.#e,d);let p=f<=c&&m>c;(f>=u||p)&&(this.#r=!0,l=Tg(
l,this.#s(n,r,m-f)),u=f+this.#a);try{return await _(o,m-f,l,s)}catch(h){this.#i(h,s)}}throw this.#r=!0,new A(me(Math.max(
1,m-i)))}#s(e,{clock:n,endsAt:r,usefulUntil:o=r,onSent:s},i){if(this.#r&&this.#n++,this.#r=!1,this.#n===0)return cu(e,i,
s);let a=n.monotonic(),c=this.#t==="unknown"?Math.min(this.#a,o-a):0;return cu(e,Math.max(i,c),s).then(l=>(n.monotonic()-
a<this.#e&&(this.#n=0),l))}#i(e,n){n?.throwIfCancelled();let{kind:r,situation:o}=T(e);if(r!=="timeout")throw o==="unansw\
ered"&&(this.#r=!0),e}get#a(){let e=Rg[this.#t];return this.#e*(e[this.#n]??Math.max(...e))}};function cu(t,e,n){let r;try{
r=Promise.resolve(t(e))}catch(o){r=Promise.reject(o)}return n?.(r),r}function Sg({transport:t,handlesLateResponses:e}){if(e)
return"pool";let n=t?.connection;return n==="single"||n==="pool"?n:"unknown"}function Tg(t,e){return Promise.race([e,t.catch(
()=>e)])}var lu=50,Og=10;function uu(t,e){return e.maxOutage===void 0?void 0:new Wt(t,e)}var Wt=class{#e;#t;#n;#r=1/0;#o;constructor({
background:e},n){let{maxOutage:r=1/0,minHold:o}=n;this.#e=e,this.#n=r;let s=o>0&&!Ne(n);this.#t=s?1/0:r/Og}get endsAt(){
return this.#r+this.#i}get isMissedInStall(){return this.#e.monotonic()-this.endsAt>lu}start(e){this.#r<1/0||(this.#r=e+
this.#n,this.#t<1/0&&this.#s())}stop(){this.#o?.timer.cancel(),this.#o=void 0,this.#r=1/0}carryOver(){this.#n=Math.min(this.#n,
this.endsAt-this.#e.monotonic())}#s(){let e=this.#e.monotonic()+this.#t,n=this.#e.timer(this.#t,()=>{this.#r+=this.#i,this.#s()});
this.#o={dueAt:e,timer:n}}get#i(){if(!this.#o)return 0;let e=this.#e.monotonic()-this.#o.dueAt;return e>lu?e:0}};function Ko(){return typeof navigator<"u"&&navigator.userAgent==="Cloudflare-Workers"}var xg=38,Ag=16*6e4,Cg=2e3,vg=1/3,An=0;function du({transport:t},{retry:e,defaultRetry:n=$e,wait:r}){return r<=Sa||r>Ag||
e!==n?!1:!t?.wakeups&&Ko()}function mu({waited:t,timeLeft:e,requestsSent:n}){if(t<Cg)return An;let r=Math.max(1,xg-n);return Math.
min(t*vg,Math.max(0,e)/r)}function ft({emit:t,clock:e},{keys:n,settings:r},{since:o,attempts:s=1,...i}){let a=e.monotonic()-o;t({type:"failed",name:n.
name,ms:a,attempts:s,owner:r.owner,...i})}function Q(t,e){if(!t)return e;let n=()=>{};return Lg(t,new Promise(r=>{n=r})),_g(e,n)}async function _g(t,e){try{return await t}finally{
e()}}async function Lg(t,e){try{await(typeof t=="function"?t(e):t.waitUntil(e))}catch{}}var jt=()=>new E("cancelled",{definitive:!0}),Qo=()=>new E("cancelled"),V=class{cancelled;abandon;cancel(e){this.cancelled??=
{reason:e},this.abandon?.(e)}throwIfCancelled(){if(this.cancelled)throw this.cancelled.reason}};var Pg="eval evalsha set get del rename pttl pexpire time scan @sortedset",Ig=`${K}* ${se}* ${We}* and ${ct}*`,Ca=`Grant\
 this user ACL permissions for ${Pg}, on this key and on ${Ig}`,Ng="On Upstash, do not use the read-only token",Cn="Chec\
k that Redis is running and the URL is correct",fu="Use Redis 6.2 or later",Dg="This server does not seem to allow TIME \
in scripts, so only exclusive locks with fence: false work",Mg='Run "npx --no-install holdfast doctor" to check that thi\
s server is compatible',qg='Connect to the primary. After a failover, reconnect the client, which ioredis does with "cli\
entOptions" from holdfast/ioredis',Fg=`Check the server's disk. "stop-writes-on-bgsave-error no" keeps the locks working\
, but risks the unsaved writes`,pu=/^(ERR max .*size|HTTP 413)/,$g=[{pattern:/temporarily rate-limited/,kind:"capacity",
hint:"Send fewer requests, or ask Upstash support to lift the limit",retryable:!0,mayHaveWritten:!0},{pattern:/ERR This database has (been suspended|reached)/,
kind:"capacity",hint:"Upgrade the plan of this database, or raise its budget"},{pattern:/^(NOAUTH|WRONGPASS|ERR Protocol.*unauth|ERR (AUTH|invalid password)|Unauthorized|HTTP 40[13])/,
kind:"authentication",hint:"Check the password or token"},{pattern:/^NOPERM.* '(eval|EVAL)/,kind:"no-scripts",hint:`${Ca}\
. ${Ng}`},{pattern:/^NOPERM/,kind:"permission",hint:Ca},{pattern:/^(ERR )?(The user executing the script|ACL failure in script)/,
kind:"permission",hint:Ca,mayHaveWritten:!0},{pattern:/command is not allowed from script/,kind:"no-time",hint:Dg,mayHaveWritten:!0},
{pattern:/^WRONGTYPE/,kind:"configuration",hint:"This key holds other data. Use a different lock name"},{pattern:/^OOM/,
kind:"capacity",hint:"Free some memory or raise maxmemory, but do not enable eviction, which loses locks"},{pattern:/^ERR DB capacity/,
kind:"capacity",hint:"Delete some keys or upgrade your plan"},{pattern:pu,kind:"capacity",hint:"Use a shorter lock name \
or a smaller result"},{pattern:/Too many subrequests/,kind:"capacity",hint:'Increase "ttl" for a long job, decrease "wai\
t", or raise the subrequest limit of this Worker'},{pattern:/^ERR max .*requests? limit/,kind:"capacity",hint:"Raise the\
 request quota or poll less often"},{pattern:/^ERR max .*(clients|connections)/,kind:"capacity",hint:"Close some connect\
ions or raise the connection limit",retryable:!0},{pattern:/^(ERR )?unknown( redis)? command called/i,kind:"configuratio\
n",hint:fu,mayHaveWritten:!0},{pattern:/^(ERR )?unknown command/i,kind:"configuration",hint:fu},{pattern:/^(MOVED|ASK) /,
kind:"configuration",hint:"This is a Redis Cluster, so use a cluster client"},{pattern:/^CROSSSLOT/,kind:"configuration",
hint:"Use a server that assigns keys to slots as Redis Cluster does"},{pattern:/^DENIED/,kind:"configuration",hint:"Set \
a password on the server"},{pattern:/^MISCONF/,kind:"unavailable",hint:Fg,retryable:!0},{pattern:/^NOREPLICAS/,kind:"una\
vailable",hint:"Check that the replicas are connected",retryable:!0},{pattern:/^READONLY/,kind:"unavailable",hint:qg,retryable:!0},
{pattern:/^(LOADING|MASTERDOWN|CLUSTERDOWN|TRYAGAIN|BUSY|NOSCRIPT|HTTP 429)/,kind:"unavailable",hint:"Try again later",retryable:!0},
{pattern:/^(ERR )?(syntax error|wrong number of arguments|Error compiling script)/,kind:"permanent",hint:Mg,mayHaveWritten:!0},
{pattern:/last fence of this name is too large/,kind:"configuration",hint:`Fix the server's clock, and delete this lock'\
s ${K} key while the lock is free`,retryable:!0,mayHaveWritten:!0},{pattern:/^HTTP (30\d|40[457]|410)/,kind:"configurati\
on",hint:"Check the URL",retryable:!0,mayHaveWritten:!0}],Ug=/^(Command failed: |ERR Error running script.*?: (?=@user_script)|@user_script: ?\d+: |-)+|( script: (\w+, )?on @user_script:\d+|\sstack traceback:[\s\S]*)$/g;
function fe(t){return T(t,e=>{let n=pn(e.replace(Ug,"")),r=$g.find(({pattern:c})=>c.test(n));if(!r)return{text:n};let{kind:o,
hint:s,retryable:i=!1,mayHaveWritten:a}=r;return{text:n,known:{kind:o,hint:s,retryable:i,refused:!a}}})}function vn(t){let{
kind:e}=T(t);return e==="no-time"||e==="permission"}function _n({kind:t,text:e}){return(t==="unknown"||t==="permanent")&&
e.startsWith("ERR ")}function hu({text:t}){return/^(NOPERM|MOVED|ASK|CLUSTERDOWN) /.test(t)}function yu({text:t}){return/slot/i.
test(t)}function gu({text:t}){return pu.test(t)}function Vo(t){return/\bTRYAGAIN\b/.test(T(t).text)}var Hg=`${Cn}. If this persists after a failover, reconnect the client, which ioredis does with "clientOptions" from hol\
dfast/ioredis`;function wu(t){return typeof t=="string"?Dt(t):void 0}function va({server:t,advice:e,sharesProcess:n}={}){
return{server:wu(t),advice:wu(e),sharesProcess:n}}function Eu(t){let e=(t.servers??[t]).map(({transport:o})=>o&&va(o)),[
n]=e;return e.every(o=>o?.server===n?.server)&&n||{server:"The quorum",advice:"Check that its servers are running"}}function Ln(t,{
hint:e,kind:n}){if(e)return e;let{server:r,advice:o,sharesProcess:s}=Eu(t);return o??(r?"Try again later":s&&n==="timeou\
t"?Hg:Cn)}function ke(t,e){let n=t.redisErrors===!1?T(e):fe(e);return{...n,hint:Ln({transport:t},n)}}function Y(t,e,n,r){
let{kind:o,errors:s}=r,i=s?r.text:Rr(r.text),a=Object.assign(new Error(i),r.marks),c=Eu(t).server?.replace(/^The /,"the ")??
"Redis",l=o==="timeout"?`: ${c} ${i}`:` on ${c}: ${i}`,u=`Could not ${n} ${JSON.stringify(e)}${l}. ${Ln(t,r)}.`;return new Er(
u,{lockName:e,cause:a,errors:s??[a]})}var Wg={min:50,max:5e3,factor:2,jitter:1},bu=50,ku=-1/0;async function Ae(t,e,n){let{store:r,clock:o,name:s,commandTimeout:i,
cancellation:a=new V,usefulUntil:c,onSent:l}=t,{began:u=o.monotonic(),until:d=u+i,pace:m=new mt(r,i)}=t,f;for(let p=1;;p++){
let h=f?o.monotonic():u,y=f?d:Math.max(u+i,d);try{return await n(O=>m.send(O,{clock:o,cancellation:a,startedAt:h,sentAt:o.
monotonic(),endsAt:y,usefulUntil:c,onSent:l}))}catch(O){f=Kg(f,T(O),d-o.monotonic())}if(!jg(f,d-o.monotonic(),t))break;t.
onRetry?.(f);let g=Gg(f,p,d-o.monotonic(),o.random());if(!await Ht(o,g,a).then(()=>!0,()=>a.cancelled!==void 0))break}throw f.
controlFlow??Y(r,s,e,f)}function De({store:t,clock:e},{commandTimeout:n},r,o,s){return Ae({store:t,clock:e,name:r,commandTimeout:n},
o,s)}function jg(t,e,{policy:n,cancellation:r}){return t.controlFlow||!Bg(t,n)||r?.cancelled?!1:e>=(t.retryAfter??0)+bu}
function Bg(t,e){return e==="release"&&t.kind==="permanent"?!0:e==="wait"&&t.endsWait?!1:t.retryable}function Gg({retryAfter:t=0},e,n,r){
return t+Math.min(mn(e,r,Wg),(n-t)/2)}function Kg(t,e,n){return t&&e.retryable&&(e.kind==="timeout"||e.kind==="quorum")&&
n<bu?t:e}async function Qg({background:t,cleanUps:e},n,r,o,{pace:s,onSent:i}){let{commandTimeout:a}=n.claim.settings,{name:c}=n.claim.
keys,l=new V,d=Ae({store:r,clock:t,name:c,commandTimeout:a,until:o,cancellation:l,pace:s,onSent:i},"clean up lock",f=>r.
release(n,f)),m={until:o+a,settled:()=>d,end:()=>l.cancel(jt())};e.add(m,t.monotonic());try{await d}finally{e.delete(m)}}
async function Re(t,e,n={}){let{claim:r}=e,{ttl:o,waitUntil:s}=r.settings,i=t.clock.monotonic(),a=!0,c=d=>{a=!1,ft(t,r,{
during:"clean-up",error:d,since:i})},u=(n.servers??t.store.servers??[t.store]).map(d=>Qg(t,e,d,i+o,n).catch(c));return await Q(
s,Promise.all(u)),a}var Yo=class t{claim;mayBeGranted=!1;#e;#t;#n;#r=0;#o=0;#s=!1;#i;#a=!1;#c=!1;constructor(e,{keys:n,settings:r},o,s){let i=e.
tokens.mint(r.owner,o.tag??e.store.tag,r);this.claim={keys:n,settings:r,token:i},this.#e=e,this.#t=o,this.#n=s}next({isSpent:e}){
let n=this.#t.hasReleased?.();return n&&this.mayBeGranted&&this.cleanUp(this.#t.leave?.()),n||e?new t(this.#e,this.claim,
this.#t,this.#n):(this.#r=0,this)}onSent(e){let n=this.#e.clock.monotonic();this.#r++,this.#o=n,e.then(()=>this.#d(n),()=>{})}onOverdue(){
this.#s=!0,this.mayBeGranted=!0}onInterrupted(){this.#r>0&&(this.mayBeGranted=!0)}onFailure({refused:e,situation:n}){if(this.#t.
hasReleased?.())return;let o=this.#e.clock.monotonic()-this.#o>=Ke(this.claim.settings.commandTimeout);n==="unanswered"&&
o&&this.onOverdue(),e&&this.#r<=1||(this.mayBeGranted=!0)}cleanUp(e){if(!this.#i)return this.#i={claim:this.claim,purpose:this.#s?
"overdue cleanup":"cleanup",address:e},this.#l(this.#i)}async#l(e){this.#a=!0,this.#c=!1,this.#n.startRelease();let n=this.#e.
store.servers?void 0:this.#n,r=Re(this.#e,e,{pace:n,onSent:s=>this.#u(s)}),o=this.#t.listClaimsInDoubt?.(this.claim).map(
s=>Re(this.#e,{...e,claim:s}));await(o?Promise.all([r,...o]):r),this.#a=!1}#u(e){e.then(()=>this.#c=!0,n=>this.#c||=T(n).
situation!=="unanswered")}#d(e){let{clock:n,isClosed:r,store:o}=this.#e;if(!this.#i||r||o.handlesLateResponses)return;let s=this.#c&&
!this.#a,i=this.#s||n.monotonic()-e>this.claim.settings.commandTimeout;(s||!i)&&this.#l(this.#i)}};var _a=Symbol.for(`holdfast.locks.${P}`);function Pr(t,e){let n=Object(t)[_a];if(n)return n();throw typeof Object(t).request!=
"function"?new w(`The first argument of ${e}() must be the result of createLocks(adapter).`):new w(`${e}() needs the res\
ult of createLocks() from the same version of holdfast. ${ye}.`)}function Ce(){return new br("Cannot use these locks bec\
ause close() was called.")}function Ru(t){return{now:()=>t.now(),monotonic:()=>t.monotonic(),timer(e,n){let r=t.timer(e,
n);return r.unref(),r},random:()=>t.random(),randomBytes:e=>t.randomBytes(e)}}var La=new WeakMap;function Vg(t){let e=La.get(t);if(e)return e;let n=new Set,r=()=>{for(let s of[...n])s()},o={callbacks:n,
listener:r};return La.set(t,o),t.addEventListener("abort",r),o}function Su(t,e){if(!t)return()=>{};if(t.aborted)return e(),
()=>{};let{callbacks:n,listener:r}=Vg(t);return n.add(e),()=>{!n.delete(e)||n.size||(La.delete(t),t.removeEventListener(
"abort",r))}}var Ir=class{cancellation=new V;wasWoken=!1;#e;#t;#n;#r;#o;#s;constructor(e,n,r){this.#e=e,this.#t=n,this.#n=r}run(e){let{
clock:n,waits:r,isClosed:o}=this.#e;if(o)return Promise.reject(Ce());let s=this.#t;r.add(this,n.monotonic()),this.#o=Su(
s,()=>this.cancellation.cancel(s?.reason));let i=e();return this.#r=i,i}finish(){this.#o?.(),this.#e.waits.delete(this)}sleep(e){
return Ht(this.#e.clock,e,this.cancellation)}sleepUntilWoken(e){return Ht(this.#e.clock,e,this.cancellation,n=>{this.#s=
n})}wake(){this.wasWoken=!0,this.#s?.()}forgetWake(){this.wasWoken=!1,this.#s=void 0}get until(){return this.#n()}settled(){
return this.#r??Promise.resolve()}end(){this.cancellation.cancel(Ce())}};async function Pn(t,e,n,r){if(t.isClosed)throw Ce();
if(e?.aborted)throw e.reason;let o=new Ir(t,e,()=>n);try{let s=await o.run(()=>r(o.cancellation));return o.cancellation.
throwIfCancelled(),s}catch(s){throw o.cancellation.throwIfCancelled(),s}finally{o.finish()}}var Yg=1e3,Xg=1e3,zg="The backend then became unavailable, so the lock may be free by now.",Jg=`Its key has no expiry. I\
f it is not another library's lock, use a different lock name, because forceRelease(), "steal" and "holdfast reset" woul\
d delete that key.`,Zg='Numbers are in milliseconds: write "5s" for 5 seconds.',ew='If a loop keeps acquiring this lock,\
 give that loop "fair: true".',tw="The holder is in this process. If this call is nested in that one, it waits for itsel\
f, because locks are not reentrant.";function Tu({clock:t,holds:e,store:n},{keys:r,settings:o,supportsFair:s,holder:i,calledAt:a,
attempts:c,isOutOfAttempts:l,outage:u}){let d=Math.round(t.monotonic()-a),m=i.owner||void 0,f=m?` (held by ${JSON.stringify(
m)})`:"",p=[nw(`lock ${JSON.stringify(r.name)}${f}`,o,l,d)];u.hasRetried&&p.push(zg),i.neverExpires&&p.push(Jg),o.wait>0&&
o.wait<100&&p.push(Zg),ow(e,r.lock,o)&&p.push(tw),s&&p.length===1&&rw(n,o,d)&&p.push(ew);let y=u.cause&&{cause:Y(n,r.name,
"acquire lock",u.cause)};return new Lt(p.join(" "),{lockName:r.name,waited:d,attempts:c,holder:m,...y})}function nw(t,{wait:e,
maxAttempts:n},r,o){return e===0?`Did not wait for ${t}, because "wait" is 0. Retry once it has been released.`:r?`Gave \
up after ${n} ${n===1?"attempt":"attempts"} waiting for ${t}. Increase "maxAttempts" or retry later.`:`Timed out after ${o}\
 ms waiting for ${t}. Increase "wait" or retry later.`}function rw({transport:t},{isShared:e},n){return!t||t.wakeups||e?
!1:n>=Xg}function ow(t,e,{limit:n,wait:r,maxAttempts:o}){if(r===0||o===1||t.size>Yg)return!1;let s=[...t].find(a=>a.keys.
lock===e&&a.usable());return s?!(n>1&&n<1/0)||!s.settings.isShared:!1}var sw=3e4,iw='The process also stalled until "maxOutage" had passed, so check for a blocked event loop',Xo=class{failure;holder;hasWaited=!1;hasReachedLimit=!1;#e;#t;#n;#r;#o=!1;#s=!1;#i=-1/0;constructor(e,n,r){
this.#e=e,this.#t=n,this.#n=r,this.holder=n.holder}onAcquired(e=this.#t.keys){this.#a("acquired",e)}onHeld(e){this.#o=this.#s=
!1,this.#r=void 0;let n=!this.hasWaited;this.hasWaited=!0,this.holder=e,n&&this.#a("waiting",e.keys??this.#t.keys)}#a(e,n){
let{emit:r,clock:o}=this.#e,{settings:s}=this.#t,{calledAt:i,requestsSent:a}=this.#n;r({type:e,name:n.name,ms:o.monotonic()-
i,attempts:a,owner:s.owner})}record(e){this.failure=e,this.#r=e}recordLateGrant(){let e=va(this.#e.store.transport).advice??
'Increase "ttl" or avoid blocking the event loop';this.record({...T("the lock expired before the response arrived"),hint:e})}recordSplitVote(){
this.record({...T("the votes were split, and no caller was seen with a majority"),hint:"Check that every server of the q\
uorum is running, or let the call wait for the lock"})}recordAtEndOfWait(e){e.refused?(this.failure=this.#c(e),this.#r=e):
this.failure??=this.#c(e)}#c(e){let{settings:n}=this.#t,{maxOutage:r=1/0,commandTimeout:o}=n,s=this.#n.waits?n.wait:1/0;
if(Math.min(s,r)>=o)return e;let i=r<s?"maxOutage":"wait";return this.#l(e,`"${i}" may also be too short for a round tri\
p`)}#l(e,n){return{...e,hint:`${Ln(this.#e.store,e)}. ${n}`}}onRetry(){if(!this.#r)return;this.#o=!0,this.#e.clock.monotonic()-
this.#i>=sw&&this.reportOutage({retrying:!0})}giveUp(){return this.failure&&this.#n.isMissedInStall&&(this.failure=this.#l(
this.failure,iw)),this.hasReachedLimit=!0,this.reportOutage()}reportOutage(e){let{clock:n,store:r}=this.#e,{calledAt:o,requestsSent:s}=this.#n,
i=this.failure??T("no attempt got a usable response"),a=Y(r,this.#t.keys.name,"acquire lock",i),c=this.#s&&{repeated:!0};
return this.#s=!0,this.#i=n.monotonic(),ft(this.#e,this.#t,{during:"acquire",error:a,since:o,attempts:s,...e,...c}),a}endWithoutGrant(){
let{holder:e}=this;if(!e)throw this.reportOutage();if(this.#t.settings.ifAvailable)return;let{calledAt:n,requestsSent:r}=this.#n,
o=!this.#n.maySend(1),s={cause:this.#r,hasRetried:this.#o},{keys:i=this.#t.keys}=e;throw Tu(this.#e,{...this.#t,keys:i,holder:e,
calledAt:n,attempts:r,isOutOfAttempts:o,outage:s})}};var Ou=10;function aw({began:t,calledAt:e,settings:n}){return Ne(n)?e+n.wait:lt(n)?1/0:t+n.commandTimeout}function cw(t){
return Ne(t)?0:Math.min((t.maxOutage??0)/10,1e3)}var zo=class{waits;began;calledAt;attempts=0;requestsSent=0;#e;#t;#n;#r;#o;#s;#i;#a;#c=-1/0;constructor(e){
this.waits=Ne(e.settings),this.began=e.began,this.calledAt=e.calledAt,this.#e=e.settings,this.#r=aw(e),this.#t=e.outageLimit,
this.#n=e.countEarlierRetries,this.#s=e.mayOverrun?1:-1,this.#o=cw(e.settings),this.#i=e.began}maySend(e){return this.#l+
e<=this.#e.maxAttempts}get#l(){return(this.#n?.()??0)+this.requestsSent}measureProgress(e){return{waited:e-this.calledAt,
timeLeft:this.#r-e,requestsSent:this.#l}}countRequest(){this.requestsSent++}get endsAt(){return Math.min(this.#r,this.#d)}get attemptEndsAt(){
if(!this.#m)return this.endsAt;let e=Math.max(this.#r,this.#i+this.#e.commandTimeout);return Math.min(e,this.#d)}get isLimitedByMaxOutage(){
return this.#d<this.#r}get isMissedInStall(){return this.#t?.isMissedInStall??!1}get lastRepeatAt(){return this.isLimitedByMaxOutage?
this.#u:void 0}get#u(){return this.endsAt-Ou-Math.max(this.#a??0,this.#o)}get#d(){return this.#t?.endsAt??1/0}get#m(){return this.
attempts<=this.#s}exemptAttempt(){this.#s=this.attempts}get knowsHolderExpiry(){return this.#c>this.#i}startAttempt(e){this.
attempts++,this.#i=e,this.#t?.start(e)}onReply(e){this.#a=Math.min(this.#a??1/0,e-this.#i)}onHeld(e,n){this.stopOutageCount(),
n>=0&&(this.#c=e+n+1)}onFailure(e,n){n.situation==="rate-limited"&&this.onReply(e),n.situation==="blocked"&&this.stopOutageCount()}stopOutageCount(){
this.#t?.stop()}carryOverOutageCount(){this.#t?.carryOver()}isCutShort(e){return!this.#m&&e>=this.endsAt-1}hasTimeToRetry(e,n){
let r=this.#u;return e>=this.endsAt-Ou||this.#i>=r?!1:n?.retryAfter&&n.situation!=="rate-limited"?e+n.retryAfter<=r:!0}untilLastAttempt(e){
return Math.max(0,this.#u-e)}untilHolderExpires(e){return this.knowsHolderExpiry?Math.max(this.#c-e,1):1/0}attemptDuration(e){
return Math.min(e-this.#i,this.#e.commandTimeout)}};function Jo({outcome:t}){return t==="spent"||t==="late"}var Se=class{context;settings;pace;schedule;report;wait;cleanup;#e;#t;#n;#r;constructor(e,n,r,o={}){
let s=e.clock.monotonic(),{calledAt:i=s,mayOverrun:a=!1,outageLimit:c=uu(e,r)}=o,{countEarlierRetries:l}=o,u=new zo({settings:r,
began:s,calledAt:i,mayOverrun:a,outageLimit:c,countEarlierRetries:l}),d=new Ir(e,r.signal,()=>u.attemptEndsAt);this.context=
e,this.settings=r,this.pace=new mt(e.store,r.commandTimeout),this.schedule=u,this.wait=d,this.report=new Xo(e,{keys:n,settings:r,
holder:o.holder,supportsFair:!o.rejectsFair},u),this.#t=o.longestPause??1/0;let m={keys:n,settings:r,waits:u.waits,calledAt:i,
began:s,pause:()=>this.#d(),spreadDelay:()=>this.spreadDelay(),wake:()=>d.wake()};this.#e=(o.store??e.store).begin(m),this.#n=
new Yo(e,m,this.#e,this.pace)}get claim(){return this.#n.claim}attempt(){return this.schedule.startAttempt(this.context.
clock.monotonic()),this.#r&&(this.#n=this.#n.next({isSpent:Jo(this.#r)})),this.#r=void 0,this.wait.forgetWake(),this.#e.
attempt(this.#o()).then(e=>(this.schedule.onReply(this.context.clock.monotonic()),this.#c(e)),e=>this.#r=this.#u(e))}#o(){
let e=o=>this.#i(o),{waits:n,knowsHolderExpiry:r}=this.schedule;return{claim:this.claim,triesSetFirst:this.#s,wantsTimeLeft:n&&
!r,send:e}}get#s(){let{fence:e,maxAttempts:n}=this.settings;return this.schedule.attempts===1&&!e&&n>1}#i(e){let{clock:n,
store:r}=this.context,o=n.monotonic(),s=this.#s&&this.schedule.requestsSent===0?2:1;return this.pace.send(e,{clock:n,cancellation:this.
wait.cancellation,startedAt:o,endsAt:Math.min(this.schedule.attemptEndsAt,o+au(this.settings)),repeatsInPlace:!r.handlesLateResponses,
lastRepeatAt:this.schedule.lastRepeatAt,onSent:i=>{this.schedule.countRequest(),this.#n.onSent(i)},onOverdue:()=>this.#a(
s)})}#a(e){return this.schedule.maySend(e)?(this.#n.onOverdue(),this.report.record(me(this.settings.commandTimeout)),this.
report.onRetry(),"keep waiting"):"give up"}#c(e){return e.outcome==="busy"&&(this.schedule.onHeld(this.context.clock.monotonic(),
e.left),this.report.onHeld(e)),this.#r=e.outcome==="granted"?this.#l(e):e,this.#r}#l(e){return e.left=Math.min(e.left,this.
settings.ttl),iu(this.context.clock,e,this.settings)?(this.report.onAcquired(),e):(this.report.recordLateGrant(),this.#n.
cleanUp(this.#e.leave?.()),{outcome:"late"})}#u(e){let{cancelled:n}=this.wait.cancellation;if(n)throw this.#n.onInterrupted(),
n.reason;let r=T(e);if(this.#n.onFailure(r),r.controlFlow)throw r.controlFlow;let o=this.context.clock.monotonic();if(this.
schedule.onFailure(o,r),this.schedule.isCutShort(o)?this.report.recordAtEndOfWait(r):this.report.record(r),!r.retryable||
r.endsWait)throw this.report.reportOutage();return{outcome:"failed",failure:r}}chooseDelay(){let e=this.#r;return(e?.outcome===
"busy"?e.pause:void 0)??Math.min(this.#d(),this.#e.longestPause??1/0)}spreadDelay(){let{store:e,clock:n}=this.context;return du(
e,this.settings)?mu(this.schedule.measureProgress(n.monotonic())):An}#d(){let e=this.#m(),n=this.spreadDelay();return n===
An?Math.min(e,this.#t):Math.min(Math.max(e,ma(n,this.context.clock.random())),this.#t)}#m(){try{return Zl(this.schedule.
attempts,this.settings,this.context.clock)}catch(e){return this.wait.cancellation.cancel(e),0}}hasReleased(){return this.#e.
hasReleased?.()??!1}leave(){this.wait.finish(),this.schedule.stopOutageCount();let e=this.#e.leave?.();this.#r?.outcome!==
"granted"&&(this.#r&&Jo(this.#r)||(e!==void 0&&this.#f()?this.cleanup=this.#n.cleanUp(e):this.#p()&&(this.cleanup=this.#n.
cleanUp(void 0))))}#f(){if(this.schedule.requestsSent===0)return!1;if(this.report.hasWaited||this.#n.mayBeGranted)return!0;
let{failure:e}=this.report;return!e?.retryAfter&&!e?.endsWait}#p(){return this.#n.mayBeGranted||this.#e.needsCleanup?!0:
this.#r?.outcome==="served"||this.schedule.requestsSent===0?!1:this.wait.cancellation.cancelled?!0:this.schedule.waits&&
this.report.hasWaited&&this.settings.fence}};var lw=4,uw={min:250,max:3e4,factor:2,jitter:.5},Pa=t=>t.outcome==="granted"||t.outcome==="served",Zo=t=>t.outcome==="fa\
iled"?t.failure:void 0;function Qe(t){let{wait:e,schedule:n,settings:r}=t;return n.waits?e.run(()=>dw(t)):lt(r)?e.run(()=>pw(
t)):e.run(()=>fw(t))}async function dw(t){let{context:e,schedule:n,report:r}=t;try{for(;;){let o=await t.attempt();if(Pa(
o))return o;if(!n.maySend(1))break;let s=e.clock.monotonic();if(!n.hasTimeToRetry(s,Zo(o))){if(n.isLimitedByMaxOutage)throw r.
giveUp();break}await mw(t,o,s)}}finally{t.leave()}return r.endWithoutGrant()}async function mw(t,e,n){let{context:r,schedule:o,
report:s,wait:i}=t,a=o.untilLastAttempt(n);if(s.onRetry(),Jo(e))return;let c=Zo(e)?.retryAfter;if(c){await i.sleep(Math.
min(c*(1+r.clock.random()),a));return}let l=t.hasReleased()?2*r.clock.random()*o.attemptDuration(n):0,u=fa(t.chooseDelay()),
d=t.spreadDelay()===An?o.untilHolderExpires(n):1/0,m=Math.min(u+l,d,a);m>0&&!i.wasWoken&&await i.sleepUntilWoken(m)}async function fw(t){
let{schedule:e,report:n,wait:r}=t,o;try{for(let s=1;;s++){if(o=await t.attempt(),Pa(o))return o;if(!e.maySend(1))break;let i=xu(
t,o,s);if(i===void 0)break;await r.sleep(i)}}finally{t.leave()}return o.outcome==="split"&&(n.onHeld(o),n.recordSplitVote(),
n.reportOutage()),n.endWithoutGrant()}async function pw(t){let{schedule:e,report:n}=t,r=0,o=!1;try{for(;;){let s=await t.
attempt();if(Pa(s))return s;if(s.outcome==="split"&&(n.recordSplitVote(),r++),s.outcome==="late"&&(o=!0),s.outcome==="bu\
sy"||Zo(s)?.situation==="blocked"||!e.maySend(1))break;await hw(t,s,r)}}finally{n.failure&&e.carryOverOutageCount(),t.leave()}
if(o)throw n.reportOutage();return n.endWithoutGrant()}async function hw(t,e,n){let{context:r,schedule:o,report:s,wait:i}=t,
a=xu(t,e,n);if(a===void 0){let c=r.clock.monotonic(),l=Zo(e);if(!o.hasTimeToRetry(c,l))throw s.giveUp();let u=o.untilLastAttempt(
c);s.onRetry();let d=l?.retryAfter??0;a=Math.min(d+mn(o.attempts,r.clock.random(),uw),u)}if(await i.sleep(a),r.clock.monotonic()>=
o.endsAt)throw s.giveUp()}function xu({context:t,schedule:e},n,r){if(n.outcome==="split"&&!(r>=lw))return t.clock.monotonic()+
2*n.pause<e.endsAt?n.pause:void 0}function pt(t){return async(...e)=>{try{await t(...e)}catch{}}}var yw=/^[A-Za-z][a-z]{0,14}([A-Z][a-z]{1,14})*$/,gw=/([A-Z][a-z]){3}[A-Z]/,ww=/[ #./:_{|}-]*([\dA-Za-z\x80-\uffff]+)/gy,
Ew=/:\/\/|(^|:)[^:]*(@|%40)/,bw=/\\(x[\da-f]{2}|u[\da-f]{4}|[a-z])|%[\da-f]{2}/gi,kw=/[\dA-Za-z]+|[\x80-\uffff]/g;function Au(t){
let e=t.slice(0,Ew.exec(t)?.index),n="";for(let[r,o=""]of e.matchAll(ww)){if(!yw.test(o)||gw.test(o))break;n+=r}return n}
function Ia(t){let e=Au(t);return e===t?t:`${e}\u2026`}function Cu(t,e,n=""){let r=e.slice(Au(e).length);if(!r)return t;
let o=JSON.stringify(e),s=t.indexOf(o)+o.length,i=t.slice(s).replace(n,a=>Rw(a,r));return(t.slice(0,s)+i).replaceAll(o,`\
"${Ia(e)}"`)}function Rw(t,e){return t.replace(bw,"\u2026").replace(kw,n=>e.includes(n.slice(-4))?"\u2026":n).replace(/…+/g,
"\u2026")}var Sw=1e4,Tw=100,vu=new Map;function _u({name:t,error:e,reason:n,during:r},o){if(!e||n==="closed")return;let s=e.code===
"BACKEND"?e.cause.message:void 0;Nr({kind:n??r,name:t,message:e.message,backendText:s},o)}function Nr({kind:t,name:e,message:n,
backendText:r},o){let s=o.now(),i=Ow(t,s),a=Ia(e);if(i.has(a)||i.size>=Tw)return;i.set(a,s);let c=Cu(n,e,r).replace(/\s+/g,
" ");pt(()=>console.error(`holdfast: ${c}`))()}function Ow(t,e){let n=vu.get(t)??new Map;vu.set(t,n);for(let[r,o]of n)Math.
abs(e-o)>=Sw&&n.delete(r);return n}function es(t){let e=Symbol.asyncDispose??Symbol.for("Symbol.asyncDispose");return{[Symbol.asyncDispose]:t,[e]:t}}var pe=Symbol.for(`holdfast.lease.${P}`),Lu=t=>Object(t)[pe]?.();var xw=100,Aw=2,Pu=-1/0,Dr;function Na({clock:t,settings:e},n){if(t!==dn||!Ko())return n();let r=Cw();return n().catch(async o=>{
if(!Fe(o,"BACKEND"))throw o;let s=await r+e.commandTimeout-t.monotonic();if(s<=0)throw o;return _(t,s,n()).catch(i=>{throw Fe(
i)?i:o})})}function Cw(){return Dr||(Dr=vw().catch(()=>Pu),Promise.resolve().then(()=>Dr=void 0),Dr)}async function vw(){
let t=Pu;for(let e=0;e<Aw;){let n=dn.monotonic();await scheduler.wait(0);let r=dn.monotonic(),o=r-n>xw;o&&(t=r),e=o?0:e+
1}return t}var Iu=({token:t})=>ie(t).isShared?"shared":"exclusive",Da={remaining:t=>Math.ceil(t.left()),async extend(t,e){let n=e===
void 0?t.ttl:Sn(e);return Na(t,()=>t.extend(n))},verify:t=>Na(t,()=>t.refresh("verify lock")),release:t=>t.release(),...es(
async t=>{await t.releaseQuietly()}),handOver(t){if(!t.usable())throw t.lossError();return t.handOver(),t.serialize()},toJSON:t=>({
name:t.keys.name,owner:F(t.token),mode:Iu(t),expiresAt:t.expiresAt()})},_w=Reflect.ownKeys(Da).map(t=>({name:t,method:Da[t]})),
Lw=Symbol.for("nodejs.util.inspect.custom"),Ma=class{constructor(e){Object.defineProperty(this,pe,{value:()=>e});for(let{
name:n,method:r}of _w)Object.defineProperty(this,n,{value:(...s)=>r(e,...s),writable:!0,configurable:!0})}[Lw](){return this[pe]?
Da.toJSON(this[pe]()):{}}get name(){return this[pe]().keys.name}get names(){let{names:e,keys:n}=this[pe]();return e??[n.
name]}get token(){return this[pe]().token}get owner(){return F(this[pe]().token)}get mode(){return Iu(this[pe]())}get fence(){
let{fence:e,keys:n}=this[pe]();if(e)return e;throw new w('This lease has no fencing token because it was acquired with f\
ence: false, or restored without its "fence".',{lockName:n.name})}get expiresAt(){return this[pe]().expiresAt()}get held(){
return this[pe]().left()>0}get signal(){return this[pe]().signal()}};function Bt(t){return new Ma(t)}var Pw={expired:'it expired. Increase "ttl", enable "renew", or avoid blocking the event loop',unreachable:"it expired b\
ecause it could not be renewed",deleted:"its key disappeared. Check for eviction, a failover, a DEL or a dropped lock ta\
ble",taken:"it was taken by another caller or force-released","max-hold":'it was held for longer than "maxHold". Increas\
e "maxHold" or call extend()',closed:"close() was called"},qa='it was held for longer than the default "maxHold". The jo\
b blocks other callers until its callback returns, so make it stop when its signal aborts, or set "maxHold"';function Fa(t,e,{
result:n,why:r,cause:o}={}){let s=`Lost lock ${JSON.stringify(t)}: ${r??Pw[e]}.`;return new Pt(s,{lockName:t,reason:e,result:n,
...!!o&&{cause:o}})}function ts({lockName:t,reason:e,cause:n},r){return Fa(t,e,{result:r,cause:n})}function In({reason:t}){
return Fe(t,"LOST")?t:void 0}function ns(t,e){if(!e)return t;let{name:n,message:r}=Object(t);return(n===e.name?r===e.message:
n==="Error"&&r===`${e}`)?e:t}var Iw=["response","res","cause"];function Mr(t,e){if(!(typeof t!="object"||t===null))try{return e in t?t[e]:void 0}catch{
return}}function Ve(t,e){return typeof Mr(t,e)=="function"}function Nu(t){if(!Ve(t,"then"))return Ve(t,"next")?Nw(t)?"a \
generator":void 0:Ve(t,"subscribe")&&Ve(t,"pipe")?"an Observable":void 0}function Nw(t){return(Ve(t,Symbol.iterator)||Ve(
t,Symbol.asyncIterator))&&Ve(t,"throw")}function Du(t){return Ve(t,"arrayBuffer")&&typeof Mr(t,"status")=="number"}function Mu(t){
return!!Mr(t,"body")&&!Mr(t,"bodyUsed")}function qu(t){return!Du(t)||!Ve(t.headers,"get")?!1:/^text\/event-stream/i.test(
t.headers.get("content-type")??"")&&Mu(t)}function Fu(t){return[t,...Iw.map(n=>Mr(t,n))].some(n=>Du(n)&&Mu(n))}async function rs(t,e,n){let r;try{let s=e(Bt(t));Dw(t,s),r=await s,t.acceptsEventStream||Mw(t,r)}catch(s){throw $a(t,s),
t.isLeftToExpire||await t.releaseQuietly(),ns(s,In(t.signal()))}n&&await n();let o=await t.releaseQuietly();if(o)throw ts(
o,r);return r}function $a(t,e){if(Fu(e))return;let n=`Aborted the work under lock ${JSON.stringify(t.keys.name)} because\
 its callback threw. Await or catch every task that has the signal.`;t.abort(new DOMException(n,"AbortError"))}function $u(t){
return t.left()===0&&!In(t.signal())}function Dw(t,e){let n=Nu(e);if(n&&!$u(t))throw new w(`The callback returned ${n}, \
whose work would only run after the lock is released. Finish the work in an async callback, or stream it with respond() \
from "holdfast/respond".`,{lockName:t.keys.name})}function Mw(t,e){if(qu(e)&&!$u(t))throw pt(()=>e.body?.cancel())(),new w(
'The callback returned an event stream, which would continue after the lock is released. Use respond() from "holdfast/re\
spond", or return { response } if the stream needs no lock.',{lockName:t.keys.name})}var Nn=class{#e;#t;#n=0;constructor(e){this.#e=e}take(e,n,r=1/0){let o=this.#t,s=Math.min(this.#n*this.#e,r),i=o?_(e,s,o).
then(n,n):n();return this.#n++,this.#t=i,i.then(this.#r,this.#r),i}#r=()=>{--this.#n===0&&(this.#t=void 0)}};var os=class{longestTtl=0;#e=0;#t=!1;begin(e){this.longestTtl=Math.max(this.longestTtl,e),this.#t=this.#e>0,this.#e++}end(){
this.#e--}confirm(e){this.#t||e===this.longestTtl&&(this.longestTtl=0)}};var ss=class{#e;#t;#n;#r;#o;#s=new os;#i=new V;constructor(e,n,r,o){this.#e=e,this.#t=n,this.#n=r,this.#r=o,this.#o=new Nn(
n.claim.settings.commandTimeout)}renew(e){let n=this.#t,r={clock:this.#e.background,commandTimeout:Math.min(n.claim.settings.
commandTimeout,n.ttl/3),until:ku,usefulUntil:n.deadline.mono,cancellation:this.#i,pace:this.#r},o=()=>this.#a("renew loc\
k",n.ttl,r,e);return this.#n.take(r.clock,o,n.ttl/3)}cancelRenewal(){this.#i.cancel(Qo())}refresh(e,n){let{clock:r}=this.#e,
{commandTimeout:o}=this.#t.claim.settings,s=()=>this.#n.take(r,()=>this.#a(e,n,{clock:r,commandTimeout:o}));return n!==void 0?
s():this.#o.take(r,s)}async#a(e,n,r,o){if(!this.#t.usable())return!1;let{store:s}=this.#e,{claim:i,fence:a}=this.#t,c={claim:i,
ttl:n,fence:a,isActive:()=>this.#t.usable(),onLate:o},l=n!==void 0,u;l&&this.#s.begin(n);try{u=await Ae({store:s,name:i.
keys.name,...r},e,d=>s.extend(c,d))}finally{l&&this.#s.end()}return l?this.#c(u,n):this.#l(u),this.#t.left()>0}#c(e,n){this.#s.
confirm(n),this.#t.onExtendReply(e)}#l(e){this.#t.isHeld&&e.outcome==="held"&&e.left<=this.#s.longestTtl||this.#t.onExtendReply(
e)}};var qw=4129,Fw=33,$w=122;function Uw(t,e){let n=t>>8^e,r=n^n>>4;return(t<<8^r<<12^r<<5^r)&65535}function is(t,e=0){return $o(
t,Uw,e)}function Uu(t){return t>=Fw&&t<=$w}function Hu(t,e){let n=e;for(let r=0;r<16;r++)n=n&1?(n^qw)>>1|32768:n>>1;for(let r=0;;r++){
let o=n^is(`${r}`,t),[s,i]=[o>>8,o&255];if(Uu(s)&&Uu(i))return r+String.fromCharCode(s,i)}}var Wu="#";function ju(t){return t.slice(1,1+Mt)}function Bu({lock:t,record:e},n){let r=is(t),o=Wu+n;return e+o+Hu(is(o,
r),r)}function as(t,e){let n=K.length+e.length+Wu.length;return t.slice(n,n+Mt)}var Dn=`
local reach = receipt and ${J}

-- Only the first call writes. If Redis is out of memory, PEXPIRE still works and lets the later writes through.
local function write_receipt()
  if receipt_mode == '' then return end
  receipt_mode = ''
  if pcall(redis.call, 'SET', receipt, '1', 'PX', '${J}') then return end

  redis.pcall('PEXPIRE', receipt, '${J}')
  redis.pcall('SET', receipt, '1', 'PX', '${J}')
end

-- An ACL may forbid RENAME.
local function free_lock()
  if receipt_mode == 'rename' and pcall(redis.call, 'RENAME', KEYS[1], receipt) then return end
  write_receipt()
  redis.call('DEL', KEYS[1])
end

local function has_receipt() return receipt and redis.call('GET', receipt) end
`;var Hw=2,cs=class{isFreed=!1;#e;#t;#n;#r;#o=new V;#s;#i;#a;#c;#l=!1;#u;#d;#m=!1;constructor(e,n,r,o){this.#e=e,this.#t=n,
this.#n=r,this.#r=o,this.#s=H(e.clock),this.#i=n.deadline.left()>0&&(!n.loss||n.loss.reason==="closed"),this.#a=e.isClosed}get#f(){
let{mono:e}=this.#t.deadline;return Number.isFinite(e)&&!this.#a?e:void 0}async run(){let e=this.#e.clock.timer(864e5,()=>{});
try{return await this.runInBackground()}finally{e.cancel()}}runQuietly(){let{clock:e}=this.#e,{commandTimeout:n}=this.#t.
claim.settings,r=()=>this.#t.loss??this.#u;return _(e,n,this.runInBackground()).then(r,()=>(this.#l&&this.#p(),r()))}#p(){
this.#y(),this.#a?this.#o.cancel(jt()):Q(this.#t.claim.settings.waitUntil,this.finished())}finished(){return this.runInBackground().
catch(()=>{})}runInBackground(){return this.#c??=this.#h(),this.#c}async#h(){let e=this.#t;if(e.isHandedOver||e.loss?.reason===
"deleted"||e.loss?.reason==="taken")return!1;let{cleanUps:n,background:r}=this.#e,o=e.toReleaseRequest(this.#w()),s;this.#l=
!0,n.add(this,this.#s.mono);try{s=await this.#n.take(r,()=>this.#g(o))}catch(i){throw this.#E(i),i}finally{this.#l=!1,n.
delete(this)}return this.#b(s),this.isFreed}#w(){let{claim:e,isRestored:n,deadline:r}=this.#t,o=ju(n?this.#e.tokens.mint(
void 0):e.token),s=Number.isFinite(r.mono)&&r.left()<=J;return{key:Bu(e.keys,o),mode:s?"rename":"write",began:this.#s}}#g(e){
let{store:n,background:r}=this.#e,o=this.#t;o.cancelRenewal(),this.#r.startRelease();let s={store:n,clock:r,name:o.claim.
keys.name,commandTimeout:o.claim.settings.commandTimeout,began:this.#s.mono,until:this.#f,cancellation:this.#o,policy:"r\
elease",pace:this.#r,onRetry:i=>{this.#d=i}};return Ae(s,"release lock",i=>n.release(e,i))}#y(){let{keys:e,settings:n}=this.#t.
claim,r=this.#d??me(n.commandTimeout);this.#E(Y(this.#e.store,e.name,"release lock",r))}#E(e){this.#m||(this.#m=!0,this.#t.
emit({type:"failed",during:"release",error:e}))}#b(e){let n=this.#t,r=this.#k(e);r?n.loss||(this.#u=n.createLostError(r),
n.emit({type:"lost",reason:r,error:this.#u})):(this.isFreed=!0,n.emit({type:"released"}))}#k(e){if(e==="freed"||e==="gra\
nted")return;if(e==="forced")return"taken";if(e==="unrecorded")return"deleted";if(!this.#i)return"expired";let{deadline:n,
needsTimelyRelease:r,claim:o}=this.#t;return n.left()>0?e==="missing"?"deleted":void 0:r||dt(this.#e.clock,this.#s)>Hw*o.
settings.commandTimeout?"expired":void 0}get until(){return Math.max(this.#s.mono,this.#f??-1/0)+this.#t.claim.settings.
commandTimeout}settled(){return this.#t.cancelRenewal(),this.runInBackground()}async end(e=-1/0){this.#t.cancelRenewal();
let{clock:n}=this.#e,r=Math.min(this.#s.mono,e)+this.#t.claim.settings.commandTimeout-n.monotonic();r>0&&await _(n,r,this.
runInBackground()).catch(()=>{}),this.#l&&this.#y(),this.#o.cancel(jt())}};function Mn(t){return Math.min(25,t/10)}var ls=class{reason="expired";failure;isOn;#e;#t;#n;#r;#o=1/0;#s=0;#i;constructor(e,n,r){let{renew:o,maxHold:s,outlastsMaxHold:i}=e.
settings;this.#e=e,this.#t=n,this.isOn=o,this.#r=o?r+s:1/0,this.#n=i?1/0:this.#r}start(e,n,r){this.isOn&&(this.#o=e+Math.
min(this.#e.ttl,n+r)/3),this.#c(e,n)}extend(e){this.#r=Math.max(this.#r,e),this.#a()}cancel(){this.#i?.cancel()}#a=()=>this.#c(
this.#t.monotonic(),this.#e.left());#c(e,n){let r=this.#e,o=n-xn(r.ttl);if(this.cancel(),e>=this.#r?r.lose("max-hold"):o<=
0&&r.lose(this.reason),r.hasEnded)return;e>=this.#o-Mn(r.ttl/3)&&this.#l(e,n);let s=Math.min(o,this.#r-e,this.#o-e);this.#i=
this.#t.timer(Math.max(1,s),this.#a)}async#l(e,n){if(this.#o=1/0,!this.isOn)return;if(e>=this.#n){this.reason="max-hold";
return}let r=this.#e,o=++this.#s;try{await r.renew(s=>this.#m(s,o)),this.#d(o),this.#o=this.#t.monotonic()+r.ttl/3}catch(s){
this.reason="unreachable",this.failure=s,r.hasEnded||r.emit({type:"failed",during:"renew",attempts:o,error:this.failure}),
this.#o=e+this.#u(n)}this.#a()}#u(e){let{ttl:n}=this.#e,r=n/6;return this.#s>1||r<e-xn(n)?r:e/2}#d(e){this.reason==="unr\
eachable"&&(this.reason="expired"),this.failure=void 0,this.#e.left()>0&&this.#e.emit({type:"renewed",attempts:e})}#m(e,n){
this.#e.left()!==0&&(this.#e.onExtendReply(e),this.#d(n))}};var Ww=60,ce=class t{claim;settings;fence;wasQueued;isRestored;ttl;result;onEnd;loss;needsTimelyRelease=!1;deadline;#e="\
unconfirmed";#t;#n;#r;#o;#s;#i;#a;#c;#l;#u;#d;#m;#f;#p;#h;#w;constructor(e,n,r){let{claim:o,fence:s,wasQueued:i,address:a,
pace:c,keptSince:l,isRestored:u=!1}=r;this.#t=e,this.claim=o,this.settings=n,this.#n=a,this.fence=s,this.wasQueued=i,this.
isRestored=u,this.ttl=n.ttl,this.deadline=new Ut(e.clock),this.#s=c??new mt(e.store,n.commandTimeout),this.#i=new Nn(n.commandTimeout),
this.#r=l??e.clock.monotonic(),this.#u=l!==void 0,this.#o=new ls(this,e.background,this.#r)}static granted(e,{claim:n,settings:r,
pace:o},s){let{fence:i,wasQueued:a=!1,address:c}=s,l=new t(e,r,{claim:n,fence:i,wasQueued:a,address:c,pace:o});return l.
prolong(s),l}get clock(){return this.#t.clock}get keys(){return this.claim.keys}get token(){return this.claim.token}get isOfQuorum(){
return!!this.#t.store.servers}get isHeld(){return this.#e==="held"}get hasEnded(){return this.#e!=="held"&&this.#e!=="un\
confirmed"}get isHandedOver(){return this.#e==="handed over"}get isFreed(){return(this.#l??this.#c)?.isFreed??!1}get isKept(){
return this.#l!==void 0}get isCooldown(){let{heldBy:e,renew:n}=this.settings;return e==="lease"&&!n&&this.keepFor()>=this.
deadline.left()}get until(){return this.deadline.mono}left(){let e=this.deadline.left();return e<=0&&this.#e==="held"&&this.
lose(this.#o.reason),this.hasEnded?0:Math.max(0,e)}#g(){this.left()}expiresAt(){return Math.floor(this.#t.clock.now()+this.
deadline.left())}usable(){return this.left()>0||this.#e==="unconfirmed"&&!this.#t.isClosed}prolong(e,n=Ke(e.left)-(this.
settings.margin??0)){let{clock:r,holds:o}=this.#t,s=this.deadline.extend(e,n);if(this.#e!=="unconfirmed")return;if(this.#e=
"held",s<=0){this.lose(this.#o.reason);return}let i=r.monotonic();o.add(this,i),this.#o.start(i,s,e.left-n)}#y(){return this.#a??=
new ss(this.#t,this,this.#i,this.#s),this.#a}renew(e){return this.#y().renew(e)}cancelRenewal(){this.#a?.cancelRenewal()}stopRenewing(){
this.#o.isOn=!1}refresh(e,n){return this.#y().refresh(e,n)}onExtendReply(e){if(!this.usable())return;let{outcome:n}=e;n===
"held"?this.prolong(e):n==="forced"?this.lose("taken"):this.#e==="unconfirmed"?this.lose("expired"):this.lose(n==="busy"?
"taken":"deleted")}async extend(e){if(this.#t.store.check?.({ttl:e}),!await this.refresh("extend lock",e))throw this.lossError();
if(this.ttl=Math.max(this.ttl,e),this.#o.extend(this.deadline.mono),!this.left())throw this.lossError();return this.expiresAt()}lose(e){
this.hasEnded||(e==="max-hold"&&this.settings.outlastsMaxHold&&(this.#l=this.#E()),this.#b("lost",this.createLostError(e,
this.#l&&qa)))}#E(){let{claim:e,fence:n,wasQueued:r}=this,o={...this.settings,ttl:this.ttl,maxHold:1/0},s={claim:e,fence:n,
wasQueued:r,address:this.#n,keptSince:this.#r},i=new t(this.#t,o,s),a=this.deadline.left();return i.prolong({...H(this.#t.
clock),left:a},a),i}handOver(){this.#b("handed over"),this.#w?.()}serialize(){let{keys:e,token:n,fence:r,ttl:o,wasQueued:s,
settings:i}=this;return{name:e.name,token:n,fence:r,ttl:o,minHold:this.keepFor(),fair:s||!!i.fair}}#b(e,n){if(this.hasEnded)
return;let r=n!==void 0&&!this.loss;this.#e=e,r&&this.#k(n),this.#o.cancel(),e!=="released"&&this.cancelRenewal(),this.#t.
holds.delete(this),this.onEnd?.(),this.#h?.(),r&&this.#T(n)}#k(e){this.loss=e,this.#f??=e}#T(e){e.reason==="expired"&&!this.
settings.renew&&!this.#t.hasOnEvent&&(this.#d=e),this.#O(),this.#d||this.emit({type:"lost",reason:e.reason,error:e})}#O(){
try{this.#m?.abort(this.#f)}catch{}}abort(e){this.#g(),!this.hasEnded&&(this.#f??=e,this.#O())}settled(){return this.hasEnded?
this.#l?.settled()??Promise.resolve():(this.#p??=new Promise(e=>{this.#h=e}),this.#p.then(()=>this.#l?.settled()))}givenUp(){
return new Promise(e=>{this.#w=e})}stop(){if(this.hasEnded)return;let e=this.createLostError("closed");this.#k(e),this.#T(
e)}end(){return this.hasEnded?this.#l?.end()??!1:(this.lose("closed"),!0)}keepFor(){let{minHold:e}=this.settings;return e===
0?0:Math.max(0,Math.ceil(e-(this.#t.clock.monotonic()-this.#r)))}toReleaseRequest(e){let{claim:n,wasQueued:r,result:o}=this,
s=()=>this.keepFor();return{claim:n,purpose:"release",wasQueued:r,address:this.#n,receipt:e,keepFor:s,result:o}}release(){
return this.#l?.release()??this.#R().run()}releaseInBackground(){return this.#l?.releaseInBackground()??this.#R().runInBackground()}releaseQuietly(){
return this.#l?this.#l.releaseQuietly().then(()=>this.loss):this.#R().runQuietly()}#R(){if(this.#g(),this.#b("released"),
this.#c)return this.#c;this.#c=new cs(this.#t,this,this.#i,this.#s),this.#w?.(this.#c.finished());let e=this.#d;return e&&
this.emit({type:"lost",reason:e.reason,error:e}),this.#c}signal(){return this.#g(),this.#m??=new AbortController,this.#f&&
this.#m.abort(this.#f),this.#m.signal}lossError(){return this.hasEnded?this.loss??this.createLostError("deleted",`it was\
 already ${this.#e}`):this.createLostError("closed")}createLostError(e,n){let r=e==="closed"||e==="max-hold";return Fa(this.
keys.name,e,{why:n,cause:!r&&this.#o.failure})}emit(e){if(this.#u&&e.type==="lost")return;this.#u&&e.type==="renewed"&&this.#x(
e.attempts??1);let{emit:n,clock:r}=this.#t,{name:o}=this.keys;n({name:o,ms:r.monotonic()-this.#r,attempts:1,owner:F(this.
token),...e})}#x(e){if(this.#t.hasOnEvent||e%Ww!==0)return;let{message:n}=this.createLostError("max-hold",qa);Nr({kind:"\
max-hold",name:this.keys.name,message:n},this.#t.clock)}};var Gu=3e4;function Ku({background:t,cleanUps:e},n){let{waitUntil:r,renew:o}=n.settings;if(!r||!o)return;let s=new V,i=()=>s.
cancel(jt()),a=_(t,Gu,n.givenUp(),s).catch(()=>{}).then(()=>e.delete(l)),c=t.monotonic(),l={until:c+Gu,end:i,settled(){return i(),
a}};e.add(l,c),Q(r,a)}function Vu(t,e){if(typeof e=="function")return e;let n=typeof t=="object"?t:$e,r=be(e,"retry",Object.keys($e)),{factor:o=n.
factor,jitter:s=n.jitter}=r,i=Qu("retry.min",r.min),a=Qu("retry.max",r.max),c=i??Math.min(n.min,a??1/0),l=a??Math.max(n.
max,c);return l<c&&R("retry.max",r.max,`no shorter than "retry.min", so at least ${c} ms`),i===void 0&&l<Math.min(n.min,
$e.min)&&!Oo(r.max)&&R("retry.max",r.max,`a delay such as "${l}ms" (to limit the attempts, use "maxAttempts")`),{min:c,max:l,
factor:Ge("retry.factor",o,o,1,864e5,"a number"),jitter:Ge("retry.jitter",s,s,0,1,"a number")}}function Qu(t,e){if(e!==void 0)
return typeof e=="number"?Ge(t,e,e,0,864e5,"a number"):v(t,e,0,864e5)}var jw=100;function Bw(t,e){if(typeof(Object(t).waitUntil??t)!="function"&&R(e,t,"a function, or an object with a waitUn\
til method"),typeof t=="function"&&Gw(t))throw new w("waitUntil cannot be called without its object. Pass the object ins\
tead: waitUntil: ctx.");return t}function Gw(t){if(t.name!=="waitUntil"||!/^waitUntil\(|\[native code]/.test(String(t)))
return!1;try{return t(Promise.resolve()),!1}catch(e){return e instanceof TypeError}}var Yu=(t,e)=>(n,r)=>v(r,n,t,e),Fn=(t,e)=>(n,r)=>t(
n)?n:R(r,n,e),qn=Fn(t=>typeof t=="boolean","a boolean"),Xu={ttl(t,e){return $t(e,t),Sn(t)},wait:Yu(0,1/0),maxOutage(t,e){
return Wo(e,t),v(e,t,1,1/0)},maxAttempts:(t,e)=>Ge(e,t,vr(t),1,1/0,"an integer"),retry:t=>t,commandTimeout:Yu(1,864e5),renew:qn,
maxHold:t=>t,minHold(t,e){return $t(e,t),v(e,t,0,864e5)},fair:qn,fence:qn,owner:Fn(t=>He(t,256),"a well-formed string of\
 at most 256 bytes"),signal:Fn(t=>t===null||typeof t.aborted=="boolean"&&typeof t.addEventListener=="function","an Abort\
Signal"),waitUntil:Bw,mode:Fn(t=>t==="exclusive"||t==="shared",'"exclusive" or "shared"'),limit:(t,e)=>Ge(e,t,vr(t),1,1/0,
"an integer"),weight:(t,e)=>Ge(e,t,vr(t),1,jw,"an integer"),steal:qn},zu={ifAvailable:qn,skipIfHeld:qn,prefix:Fn(t=>He(t,
1024),"a well-formed string of at most 1024 bytes"),clock:t=>t,onEvent:Fn(t=>typeof t=="function","a function")},Ju=Object.
keys(Xu);function $n(t,e,n=[]){if(e===void 0)return t;let r=be(e,"options",[...Ju,...n]);for(let o in r){let s=Xu[o]??zu[o];
s&&(r[o]=s(r[o],o))}return"retry"in r&&(r.retry=Vu(t.retry,r.retry)),r.mode==="exclusive"?{...t,weight:void 0,...r}:{...t,
...r}}function qr(t){ka(t,[...Ju,...Object.keys(zu)])}function ed(t,e,n){$n(n,e);let r=Zu(t.ttl)??e?.ttl;return{...e,ttl:r,maxHold:Kw(e?.maxHold??n.maxHold,r),minHold:Zu(t.minHold)??
e?.minHold,fair:t.fair||e?.fair}}function Zu(t){return typeof t=="number"||xo(t)?`${t}ms`:t}function Kw(t,e){return t==null||
e===void 0?t:Math.max(v("maxHold",t,0,1/0),Sn(e))}function td(t,e){if(e!==void 0&&e!==(F(t)??""))throw new w('restore() \
cannot change the "owner" of a lock. Remove the option, or set it in the call that acquires the lock.')}function nd({token:t,
fence:e,fair:n},r){typeof t!="string"&&R("token",t,"the token of a lease");let o=Nl(t);if(!o.every(ya))throw new w("The \
token was not created by holdfast. Pass the object that handOver() returned.");if(o.length!==r.length)throw new w(`The t\
oken is for ${o.length} locks, but "names" has ${r.length}. Pass the object that handOver() returned.`);e==null||Number.
isSafeInteger(e)&&e>0||R("fence",e,"a positive integer");let i={fence:e??void 0,wasQueued:!!n,isRestored:!0};return r.map(
(a,c)=>({...i,claim:{...a,token:o[c]}}))}function od(t){let e=typeof t=="string"?rt(t)>0:typeof t=="number";return v("grace",e?t:Object(t).grace??0,0,1/0)}async function Ua(t,e,n){
let r=e.monotonic()+n;for(let o=n;t.size&&o>0;o=r-e.monotonic()){let s=Promise.allSettled([...t].map(i=>i.settled()));await _(
e,o,s).catch(()=>{})}}function rd(t,e){return Promise.all([...t].map(n=>n.end(e)))}async function Qw(t,e,n){let{isCooldown:r,
settings:o}=t;return t.stop(),(o.heldBy==="callback"||n>0&&!r)&&await _(e,o.commandTimeout,t.settled()).catch(()=>{}),t.
end()&&!r}async function Vw({holds:t,clock:e,hasOnEvent:n},r){let o=[...t],s=await Promise.all(o.map(d=>Qw(d,e,r)));if(n)
return;let[i,...a]=o.filter((d,m)=>s[m]);if(!i)return;let{name:c}=i.keys,l=a.length>0?` and ${a.length} more`:"",u=`clos\
e() left lock ${JSON.stringify(c)}${l} to expire, because the holder had not released it. Stop the work when its signal \
aborts, release every lease, and give close() a "grace".`;Nr({kind:"closed",name:c,message:u},e)}async function sd(t,e,n){
let{store:r,clock:o,waits:s,holds:i,cleanUps:a,closeListeners:c}=t,l=o.monotonic()+e,u=[...i].filter(({settings:m})=>m.heldBy!==
"wait");t.isClosed=e===0||u.length===0;for(let m of[...c])m();t.isClosed||(await _(o,e,Promise.all(u.map(m=>m.settled()))).
catch(()=>{}),t.isClosed=!0),await rd(s),await Ua(s,o,n),r.close?.(),await Ua(i,o,l-o.monotonic()),await Vw(t,e);let d=o.
monotonic();await Ua(a,o,n),await rd(a,d)}var Yw=250,us="force-release lock";function Xw(t,e,n){if(typeof n!="object"||n===null)return!1;if(typeof e!="object")return Symbol.
iterator in n;let r=n;return typeof r.get=="function"&&r.get(e)===t}function cd(t,e,n){if(e===void 0||Xw(t,e,n))return;let{
owner:r,fence:o}=be(e,"holder",["owner","fence"]);return(o===void 0?typeof r=="string"&&r!=="":Number.isSafeInteger(o))||
R("holder",e,'an object with a non-empty "owner" or an integer "fence"'),{owner:r,fence:o}}async function ld(t,e,n,r){if(!r)
return ad(t,e,n);let{store:o}=t,{owner:s,fence:i}=r,a=i!==void 0,c=l=>o.query({keys:n,settings:e},l,a);if(s!==void 0){let l=await De(
t,e,n.name,us,c),u=l.holders?.filter(([d])=>F(d)===s);if(u?.length&&id(l,i)){for(let[d]of u)await De(t,e,n.name,us,m=>o.
release({claim:{keys:n,settings:e,token:d},purpose:"force"},m));return!0}}return ad(t,e,n,async l=>{let u=await c(l);return zw(
u,s)&&id(u,i)})}function zw(t,e){return e===void 0?t.outcome==="held"||!!t.holders?.length:t.outcome==="held"&&t.owner===
e}function id(t,e){if(e===void 0)return!0;if(t.disputedFences?.includes(e))throw new A({kind:"quorum",text:"the servers \
disagree about the fencing token",hint:'Check that all of them are running, or identify the holder by its "owner" alone',
refused:!1,retryable:!0});return t.fence===e}function Jw(t){if(T(t).situation==="blocked")return"blocked";throw t}async function ad(t,e,n,r){
let{store:o,tokens:s}=t,i={...e,fence:!0},a={keys:n,settings:i,token:s.mint(i.owner,o.tag)},c={claim:a,purpose:"force"};
try{let l=await Zw(t,a,r);return l&&await De(t,i,n.name,us,u=>o.release(c,u)),l}catch(l){throw t.isClosed||Re(t,c),l}}async function Zw(t,e,n){
let{store:r,clock:o}=t,{settings:s}=e,{name:i}=e.keys,a=o.monotonic();for(let c=1;;c++){let l=await De(t,s,i,us,d=>r.force(
e,d,n).catch(Jw));if(l==="blocked"){if(await Ht(o,Yw,new V),t.isClosed)throw Ce();a=o.monotonic();continue}if(l!=="busy")
return l==="granted";let u=Math.round(o.monotonic()-a);if(t.isClosed||u>=s.commandTimeout){let d=`Timed out after ${u} m\
s force-releasing lock ${JSON.stringify(i)} because its holder kept changing. Stop its callers first.`;throw new Lt(d,{lockName:i,
waited:u,attempts:c})}}}async function Gt(t){return await Promise.allSettled(t),Promise.all(t)}var eE=16;async function ds(t,e,n){let{name:r}=n,o=await De(t,e,r,"query lock",y=>t.store.query({keys:n,settings:e},y)),
{outcome:s,left:i,owner:a,fence:c,waiters:l,holders:u=[]}=o,d=i<0?1/0:i,m=s==="free"?0:d,f=u.map(([y,g])=>tE(y,c,g));s===
"held"&&f.push({owner:a||void 0,fence:c,remaining:m});let p=f.length>0,h={name:r,held:p,kept:!p&&s!=="free",holders:f,remaining:m};
return(l||e.fair&&l!==void 0)&&(h.waiting=l),h}function tE(t,e,n){let{weight:r}=ie(t);return{owner:F(t),fence:e,remaining:n,
mode:"shared",...r>1&&{weight:r}}}async function*ud(t,e,n){let r=new Set,o=a=>De(t,e,n,"list locks with prefix",c=>c(a)),
s=[];async function i(){return(await Gt(s.splice(0).map(c=>ds(t,e,c)))).filter(({remaining:c})=>c)}for await(let a of t.
store.scan(n,o)){let c=Uo(n,a.slice(n.length));!c||r.has(a)||(r.add(a),s.push(c),s.length===eE&&(yield*await i()))}yield*await i()}var Un=class{size=0;#e;#t;add(e,n){for(let r=Math.min(2,this.size);r>0;r--){let o=this.#e;this.delete(o),o.until>=n-6e4&&
this.#n(o)}this.#n(e)}#n(e){e.list=this,e.before=this.#t,this.#t?this.#t.after=e:this.#e=e,this.#t=e,this.size++}delete(e){
let{list:n,before:r,after:o}=e;n===this&&(r?r.after=o:this.#e=o,o?o.before=r:this.#t=r,e.list=e.before=e.after=void 0,this.
size--)}*[Symbol.iterator](){for(let e=this.#e;e;e=e.after)yield e}};function dd({length:t},e){return t<3?e:Object.defineProperty(e,"length",{value:t})}var nE=100,Kt=class{names;keys;settings;clock;#e;#t;#n;#r;#o;#s;constructor(e,n,r){this.names=n.map(({name:o})=>o),this.
clock=e,this.#e=r,this.#o=new Ut(e);for(let o of r)o.onEnd=()=>this.#i(o);this.#t=r.find(o=>o.keys===n[0]),this.keys=this.#t.
keys,this.settings=this.#t.settings}#i(e){if(this.#n)return;if(this.#n=e,!e.isKept)for(let o of this.#e)o.stopRenewing();
let n=H(this.clock),r=new Ut(this.clock);r.extend(n,this.expiresAt()-n.wall),this.#r=r}get token(){return this.#t.token}get fence(){
return this.#t.fence}get ttl(){return this.#t.ttl}get isFreed(){return this.#e.every(e=>e.isFreed)}left(){return this.#e.
reduce((e,n)=>Math.min(e,n.left()),1/0)}usable(){return this.#e.every(e=>e.usable())}expiresAt(){return this.#r?Math.floor(
this.clock.now()+this.#r.left()):this.#e.reduce((e,n)=>Math.min(e,n.expiresAt()),1/0)}#a(e){return Gt(this.#e.map(e))}async refresh(e,n){
return this.usable()?(await this.#a(r=>r.refresh(e,n)).catch(r=>{if(!this.#n)throw r}),this.left()>0):!1}async extend(e){
if(!this.usable())throw this.lossError();if(await this.#a(n=>n.extend(e)).catch(n=>{throw this.#n?this.lossError():n}),!this.
left())throw this.lossError();return this.expiresAt()}handOver(){for(let e of this.#e)e.handOver()}serialize(){let e=new Map(
this.#e.map(({keys:o,token:s})=>[o.name,s])),n=Il(this.names.map(o=>e.get(o))),r=this.#e.some(o=>o.serialize().fair);return{
...this.#t.serialize(),names:[...this.names],token:n,fair:r}}async release(){return(await this.#a(n=>n.release())).every(
Boolean)}async releaseInBackground(){return(await this.#a(n=>n.releaseInBackground())).every(Boolean)}async releaseQuietly(){
let e=await this.#a(n=>n.releaseQuietly());return e[this.#e.indexOf(this.#n)]??e.find(Boolean)}abort(e){for(let n of this.#e)
n.abort(e)}settled(){return Promise.race(this.#e.map(e=>e.settled()))}givenUp(){return Promise.all(this.#e.map(e=>e.givenUp()))}lossError(){
return(this.#n??this.#t).lossError()}#c(){this.#n||this.#o.left()>0||this.#o.extend(H(this.clock),Math.min(this.left(),nE))}signal(){
if(this.#c(),this.#s)return this.#s.signal;let e=new AbortController;this.#s=e;for(let n of new Set([this.#n??this.#t,...this.#e])){
let r=n.signal(),o=()=>e.abort(r.reason);r.aborted?o():r.addEventListener("abort",o)}return e.signal}};var ms=class{#e;#t=new Set;#n={value:0,drawnAt:-1/0};constructor(e){this.#e=e}now(){return this.#e.now()}monotonic(){return this.#e.
monotonic()}randomBytes(e){return this.#e.randomBytes(e)}random(){let e=this.monotonic();return e-this.#n.drawnAt>25&&(this.#n=
{value:this.#e.random(),drawnAt:e}),this.#n.value}timer(e,n){let r=this.#r(e)??this.#o(e),o=()=>n();return r.callbacks.add(
o),{cancel:()=>this.#s(r,o),unref:()=>r.timer.unref()}}#r(e){let n=this.monotonic()+e;for(let r of this.#t)if(r.dueAt<=n&&
r.dueAt>=n-Mn(e))return r}#o(e){let n=this.monotonic()+e,r=this.#e.timer(e,()=>{this.#t.delete(o);for(let s of o.callbacks)
s()}),o={dueAt:n,callbacks:new Set,timer:r};return this.#t.add(o),o}#s(e,n){e.callbacks.delete(n),!(e.callbacks.size>0)&&
(e.timer.cancel(),this.#t.delete(e))}};function fs(t){return{...t,clock:new ms(t.clock),background:new ms(t.background),
get closing(){return t.closing},get isClosed(){return t.isClosed}}}async function md(t,e,n,{waitEndsAt:r,outageLimit:o}){let s=e.reduce((u,d)=>Math.max(u,d.fence),0),i=t.clock.monotonic(),
a=i+oE(n,r-i),c=await sE(t,o,a,u=>Pn(t,n.signal,Math.min(a,u),d=>iE(t,e,s,{retriesEndAt:a,outageEndsAt:u},d)));for(let[u,
d]of e.entries())d.onExtendReply(c[u]),d.left()<=xn(n.ttl)&&d.lose("expired");let l=e.find(u=>u.hasEnded);return l?{loss:l.
lossError()}:{holds:e.map(u=>aE(t,u,n,s))}}function oE(t,e){let{commandTimeout:n,maxAttempts:r}=t,o=lt(t)?1/0:e;return Math.
max(Math.min(o,r*n),n)}async function sE({clock:t},e,n,r){e.start(t.monotonic());try{for(;;){let o=e.endsAt;try{return await r(
o)}catch(s){if(!(Math.min(n,e.endsAt)>Math.max(o,t.monotonic())))throw s}}}finally{e.stop()}}function iE({store:t,clock:e},n,r,{
retriesEndAt:o,outageEndsAt:s},i){let a=t,c=n.map(d=>({hold:d,cancellation:new V})),l=()=>{let d=Qo();for(let{cancellation:m}of c)
m.cancel(d)};i.abandon=l;let u=c.map(({hold:d,cancellation:m})=>{let f={store:t,clock:e,name:d.keys.name,commandTimeout:Math.
min(d.settings.commandTimeout,s-e.monotonic()),until:Math.min(o,s),cancellation:m,policy:"wait"};return Ae(f,"acquire lo\
ck",p=>a.join(d.claim,r,p))});return Promise.all(u).catch(d=>{throw l(),d})}function aE(t,e,n,r){let o=e.left();e.handOver();
let i={claim:{...e.claim,settings:n},fence:n.fence?r:void 0,wasQueued:e.wasQueued},a=new ce(t,n,i),c=n.ttl-Ke(n.ttl);return a.
prolong({...H(t.clock),left:Math.min(n.ttl,o+c)},o),a}var ps='{"cron":1,';function fd({owner:t,runs:e}){let n=e.map(({scheduledAt:r,fence:o,startedAt:s,finishedAt:i})=>i===void 0?
[r,o,s]:[r,o,s,i]);return JSON.stringify({cron:1,owner:t,runs:n})}function hs(t){if(!t.startsWith(ps))return;let{owner:e,
runs:n}=cE(t);if(!(e!==void 0&&typeof e!="string")&&!(!Array.isArray(n)||!n.every(lE)))return{owner:e,runs:n.map(([r,o,s,
i])=>({scheduledAt:r,fence:o,startedAt:s,finishedAt:i}))}}function cE(t){try{return JSON.parse(t)}catch{return{}}}function lE(t){
return Array.isArray(t)&&t.length>=3&&t.every(Number.isSafeInteger)}var ht="=",yt="!",ys=(t,e)=>`${t} ${ht}${e}`,pd=t=>`${t} ${yt}`,hd=t=>`${t} `;function Fr(t=""){let[e,n="",r=""]=/^([1-9]\d*) ([=!])/.
exec(t)??[];if(e)return{fence:n,kind:r,text:r===ht?t.slice(e.length):""}}var gs="match('^([1-9]%d*) ([=!])')",Ha=(t="")=>Number.
parseInt(t,10)||0,Wa="match('^%d+')",yd=t=>t.startsWith(ps,t.indexOf(" ")+2),gd=`find('^%d+ ${ht}${ps}')`;var D=`
local call, lock, record = redis.call, KEYS[1], KEYS[2]
local id = token:${ge} -- holdfast ${P}

local function ms(number) return ('%.0f'):format(number) end

local function reply(outcome, left, fence, value)
  local holder_id, label
  if value then holder_id, label = value:${$l} end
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
  if items:sub(1, 1) == '${S}' then items = '${z}' .. items:sub(2) end
  call('SET', record, fence .. '${S}' .. granted_id .. items:sub(1, ${Ee}), 'PX', ms(ahead + record_ttl))
  return fence
end

-- Sets a key for the holder. If Redis is out of memory, PEXPIRE still works and lets the script's later writes through.\

local function write(key, value, ttl)
  if not pcall(call, 'SET', key, value, 'PX', ttl) then
    call('PEXPIRE', key, ttl)
    call('SET', key, value, 'PX', ttl)
  end
end
`,$r=`
if not held or held == token or held == '${"?"}' .. token then
  local left, fence = ttl, ''
  if held == token then left = call('PTTL', lock) end

  -- A token that is in the record keeps its fencing token while it has the lock, and is spent afterwards.
  if record_ttl ~= '' then
    local last_fence, items, mark = read_record(id)
    if not mark then
      fence = record_grant(id, items, record_ttl, next_fence(last_fence, call('TIME')))
    elseif held and mark == '${S}' then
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
`,ja=`${$r}
return reply(held:${Lo} and 'relayed' or 'busy', wants_time_left == '1' and call('PTTL', lock), '', held)`,Ba=`
local token, ttl, record_ttl, wants_time_left = unpack(ARGV)
${D}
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
`,wd=`${Ba}${ja}`,Ed=`
-- Before Redis 7, GT is an error.
if not pcall(call, 'PEXPIRE', lock, ttl, 'GT') then
  local left = call('PTTL', lock)
  if left >= 0 and left < tonumber(ttl) then call('PEXPIRE', lock, ttl) end
end
`,ws=`
local token, ttl = unpack(ARGV)
${D}
local held = call('GET', lock)
if held == token or held == '${"?"}' .. token then
  if ttl ~= '' then ${Ed} end

  -- Confirm a reservation, because a failover can lose the write that first confirmed it. This write may fail in
  -- verify() if Redis is out of memory.
  if held ~= token then redis.pcall('SET', lock, token, 'KEEPTTL') end
  return reply('held', ttl ~= '' and ttl or call('PTTL', lock))
end

-- The token has lost the lock, so report how.
local mark = record and select(3, read_record(id))
if mark == '${ae}' then return reply('forced', -1, '', held) end
if held and held ~= '${"."}' .. token then return reply('busy', -1, '', held) end
return reply('gone', -1, '', held)`,bd=`
local token, ttl, record_ttl, fence = unpack(ARGV)
${D}
if call('GET', lock) ~= token then return reply('gone') end
${Ed}
local last_fence, items = read_record(id)
if (tonumber(last_fence) or 0) < tonumber(fence) then
  call('SET', record, fence .. items, 'PX', ms(math.max(call('PTTL', record), tonumber(record_ttl))))
end
return reply('held', ttl)`,Ga=`local held, kept = call('GET', lock), '${"."}' .. token
if held == token or held == '${"?"}' .. token then
  if keep_for == '0' then
    free_lock()
  else
    write_receipt()
    write(lock, kept, keep_for)
  end
  return reply('freed')
end

-- An earlier copy of this release has freed the lock, or left it to minHold.
if held == kept or has_receipt() then return reply('freed') end

-- The token does not hold the lock, and the record may say why.
local last_fence, items, mark = read_record(id)
if mark == '${ae}' then return reply('forced') end
if mark or record_ttl == '' then return reply('gone', reach) end

-- Record the token as spent. The item of the last grant stays first.
local split = items:sub(1, 1) == '${S}' and ${it} or 0
local older = items:sub(split + 1, split + ${Ee-it})
local text = (last_fence == '' and 0 or last_fence) .. items:sub(1, split) .. '${z}' .. id .. older
write(record, text, ms(math.max(call('PTTL', record), tonumber(record_ttl))))

-- A full record may have evicted the token.
return reply(#items < ${Sr} and 'unrecorded' or 'gone', reach)`,Ye=`
local token, keep_for, record_ttl, receipt_mode = unpack(ARGV)
local receipt = receipt_mode ~= '' and KEYS[3]
${Dn}${D}
${Ga}`,Xe=`
local token, result_ttl, result = ARGV[1], unpack(ARGV, #ARGV - 1)
if redis.call('GET', KEYS[1]) == token then
  -- Without the function, Redis 6.2 starts its error with "=[C]: -1:", which the client does not recognize.
  local ok, reason = pcall(function() redis.call('SET', KEYS[#KEYS], result, 'PX', result_ttl) end)
  if not ok then
    if not result:${gd} then redis.call('DEL', KEYS[#KEYS]) end
    return { 'refused', -1, '', '=' .. (reason.err or reason) }
  end
end
`,Ka=`
local function notify_flight(successor)
  if not held:${kr} then return end

  local stored = KEYS[#KEYS]:find('${ct}', 1, true) == 1 and ARGV[#ARGV]:${gs}
  if not stored and successor and successor:${kr} then return end

  local hash = 0
  for at = 1, #KEYS[1] do hash = (hash * ${Do} + KEYS[1]:byte(at)) % ${Mo} end
  redis.pcall('PUBLISH', ('${No}%d'):format(hash), stored and '${qo}' or '${kn}')
end
`,kd=`
local token, ttl, record_ttl, expected = unpack(ARGV)
${D}
local held = call('GET', lock)
local last_fence, items, mark = read_record(id)
if held == token then
  -- Finish an earlier copy that was stopped before it wrote the record, in which the old holder is still the last grant\
.
  -- Any other mark comes from an earlier attempt with the same token.
  if mark ~= '${S}' then
    items = items:gsub('%${S}', '${ae}', 1)
    last_fence = record_grant(id, items, record_ttl, next_fence(last_fence, call('TIME')))
  end
  return reply('granted', call('PTTL', lock), last_fence)
end
if held ~= expected then return reply(held and 'busy' or 'gone', -1, '', held) end

write(lock, token, ttl)
${Ka}
notify_flight()

-- Move the old holder to the front of the record. If only minHold kept its lock, it was not forced out.
local marker, old_id = held:${Fl}
if old_id and #old_id == ${23} then
  local at = items:find(old_id, 1, true)
  if at then items = items:sub(1, at - 2) .. items:sub(at + ${23}) end
  local mark = marker == '${"."}' and '${z}' or '${ae}'
  items = mark .. old_id .. items:gsub('%${S}', '${z}', 1)
end

local fence = record_grant(id, items, record_ttl, next_fence(last_fence, call('TIME')))
return reply('granted', ttl, fence)`,Rd=`
local wants_value, token = ARGV[1], ''
${D}
local held = call('GET', lock)

local function describe_lock()
  if not held then return reply('free') end
  local left = call('PTTL', lock)
  if wants_value == '1' then return { 'held', left, '', '=' .. held } end
  if held:sub(1, 1) == '${"."}' then return reply('kept', left) end

  local fence = held:${Po}
  if fence then return reply('shared', left, fence) end

  local holder_id = held:gsub('^%${"?"}', ''):${ge}
  local last_fence, _, mark = read_record(holder_id)
  return reply('held', left, #holder_id == ${23} and mark == '${S}' and last_fence, held)
end

local response = describe_lock()
if KEYS[3] then response[5] = call('ZCOUNT', KEYS[3], '0', '${G}') end
return response`,ve=`
local cursor, pattern = unpack(ARGV)
local page = redis.call('SCAN', cursor, 'MATCH', pattern, 'COUNT', '100', 'TYPE', 'string')
local response = { '=' .. page[1] }
for i, key in ipairs(page[2]) do response[i + 1] = '=' .. key end
return response`;var Sd=500,Hn=3,Td=`
local token, ttl, record_ttl, fair, suspect, other_ids = unpack(ARGV)
${D}
local count, ending = math.floor(#KEYS / ${Hn}), token:sub(${24})
local ids = token:${ge} .. ' ' .. other_ids

-- Points HELPERS at one lock, and returns its token's ID and its queue.
local function select_lock(position)
  local last_key = position * ${Hn}
  lock = KEYS[last_key - 2]
  record = KEYS[last_key - 1]
  local id_end = position * ${24} - 1
  return ids:sub(id_end - ${22}, id_end), KEYS[last_key]
end

-- Returns the response if this lock is busy. Otherwise, counts it if it is already the caller's.
local owned = 0
local function check_lock(position)
  local own_id, queue = select_lock(position)
  local held = call('GET', lock)
  if held == own_id .. ending then
    owned = owned + 1
    return
  end
  if not held and fair == '' then return end

  local waiters = call('ZCOUNT', queue, '0', '${G}')
  if not held and waiters == 0 then return end

  local response = reply('busy', held and call('PTTL', lock) or 0, ms(position), held)
  response[5] = waiters
  return response
end

-- The lock that was busy last time probably still is, which saves reading the others.
suspect = tonumber(suspect)
local busy = check_lock(suspect)
for position = 1, count do
  if busy then break end
  if position ~= suspect then busy = check_lock(position) end
end
if busy then return busy end

-- A repeat finds every lock as this script has left it, and a first request finds no trace of its tokens.
local is_repeat = owned == count
if owned > 0 and not is_repeat then return reply('spent') end

local all_items, largest = {}, 0
for position = 1, count do
  local last_fence, items, mark = read_record((select_lock(position)))
  local recorded = tonumber(last_fence) or 0
  if is_repeat and (mark ~= '${S}' or (position > 1 and recorded ~= largest)) then return reply('spent') end
  if mark and not is_repeat then return reply('spent') end
  all_items[position] = items
  largest = math.max(largest, recorded)
end
if is_repeat then return reply('granted', call('PTTL', KEYS[1]), ms(largest)) end

local fence, ahead = next_fence(largest, call('TIME'))
for position = 1, count do
  local own_id = select_lock(position)
  record_grant(own_id, all_items[position], record_ttl, fence, ahead)
  call('SET', lock, own_id .. ending, 'PX', ttl)
end
return reply('granted', ttl, fence)`;var uE=6e4,Es=class{current;#e;#t;#n=!1;constructor(e,{steal:n}){this.#e=e,this.#t=e.store;let{transport:r,oneByOneUntil:o}=this.#t,
s=typeof r.getMany=="function"&&!r.nodes,i=e.clock.monotonic()>=o;this.current=s&&i&&!n?Sd:1}split(e){if(this.#n){this.distrust();
return}this.#n=!0,this.current=Math.ceil(e/2)}distrust(){this.current=1,this.#t.oneByOneUntil=this.#e.clock.monotonic()+
uE}};var bs=class{claims;hasReply=!1;#e;#t=0;#n=1;constructor(e,n){this.#e=e,this.claims=n}get mayHoldLocks(){return this.#t>
0}run(e){return e(n=>this.#r(n))}async#r(e){let{pipelines:n,connection:r}=this.#e.transport;this.#t++;let o=this.#o(e),i=n===
!0||r==="single"?this.readLocks(e).catch(()=>{}):void 0,a=await o.catch(c=>{throw T(c).refused&&this.#t--,c});return this.
hasReply=!0,this.#s(a),{...a,earlyRead:i}}#o(e){let[{token:n,settings:r},...o]=this.claims,{ttl:s,recordTtl:i,fair:a}=r,
c=o.map(d=>L(d.token)).join(" "),l=this.claims.flatMap(d=>je(d.keys)),u={token:n,ttl:s,recordTtl:i,fair:a,suspect:this.#n,
otherIds:c};return this.#e.script(async d=>d(e),"list-acquire",l,u)}#s({outcome:e,fence:n,position:r=0}){if(e==="granted"&&
!n)throw U([e]);if(e==="busy"){if(!this.claims[r-1])throw U([e]);this.#t--,this.#n=r}}async readLocks(e){let n=await this.#e.
getMany(this.claims.map(({keys:r})=>r.lock),e);if(!Array.isArray(n)||n.length!==this.claims.length)throw U("getMany");return n}confirms({
outcome:e,position:n=0},r){return e==="busy"?r[n-1]!=null:this.claims.every(({token:o},s)=>r[s]===o)}};var dE=4,ks=class{acquisition;obstacle;failure;#e;#t;#n;#r=new Map;#o;constructor(e,n,r){this.#e=e,this.#t=e.store,this.#n=
n;let o=s=>(this.#o=s,this);this.acquisition=new Se(e,n.names[0],n.settings,{...r,store:{begin:o}})}get script(){let{claim:e}=this.
acquisition,n=this.#r.get(e)??new bs(this.#t.runner,this.#s(e));return this.#r.set(e,n),n}#s(e){let n=e.token.slice(23),
r=()=>this.#e.tokens.mint(void 0)+n;return this.#n.names.map(o=>o===e.keys?e:{...e,keys:o,token:r()})}get tag(){return this.#n.
settings.fair?":":void 0}get needsCleanup(){let{hasReply:e,mayHoldLocks:n}=this.script;return e||n}listClaimsInDoubt(e){
let n=this.#r.get(e);return n?.mayHoldLocks?n.claims.slice(1):[]}async attempt({send:e}){let n;try{n=await this.script.run(
e)}catch(r){return this.#i(Od(r),r)}if(n.outcome==="spent")return this.#i("split");try{return await(n.outcome==="granted"?
this.#c(n):this.#l(n))}catch(r){return this.#i(Od(r)??this.#a(T(r)),r)}}#i(e,n){if(this.acquisition.wait.cancellation.throwIfCancelled(),
!e)throw n;return this.obstacle=e,n&&(this.failure=T(n)),{outcome:"served"}}#a({retryable:e}){let{schedule:n}=this.acquisition;
return n.waits&&e&&!n.isCutShort(this.#e.clock.monotonic())?"split":void 0}async#c(e){if(!await this.#u(e))return this.#i(
"distrust");let{left:r,fence:o,mono:s,wall:i}=e;return{outcome:"granted",left:r,fence:o,mono:s,wall:i}}async#l(e){let{left:n,
owner:r,waiters:o,position:s=0}=e,{schedule:i}=this.acquisition,c={outcome:"busy",keys:this.#n.names[s-1],left:n,owner:r,
neverExpires:n<0};if(!i.waits||!i.maySend(1))return await this.#u(e)?c:this.#i(c);if(this.script.mayHoldLocks)return this.#i(
c);if(o)return this.#i(c);if(this.#e.clock.monotonic()>=this.#n.pollsUntil)return this.#i(c);let u=this.#o.pause();return{
...c,pause:Qa(this.#t,this.#n.settings)?u/dE:u}}async#u(e){let{script:n}=this,{earlyRead:r}=e,o=r&&await this.#d(()=>r);
return o&&n.confirms(e,o)?!0:n.confirms(e,await this.#d(s=>n.readLocks(s)))}#d(e){let{clock:n}=this.#e,{schedule:r,wait:o,
settings:s}=this.acquisition,i=Math.max(1,Math.min(s.commandTimeout,r.attemptEndsAt-n.monotonic()));return _(n,i,e(i),o.
cancellation)}};function Qa({transport:t},{fair:e}){return!!t?.wakeups&&e!==!1}function Od(t){let e=T(t);return yu(e)||vn(
t)?"distrust":_n(e)||gu(e)||e.kind==="configuration"&&!e.retryable?"split":void 0}var mE=(t,e)=>t.lock<e.lock?-1:1,fE=500,pE=1/4,hE=1e3,Ur=-1/0,Rs=class{#e;#t;#n;#r;#o;#s;#i;#a;#c;#l;#u=[];#d=!1;#m=0;#f=0;#p;constructor(e,n,r){
this.#e=Object.assign(fs(e),{emit:yE(e.emit)}),this.#t=e.clock,this.#n=n,this.#r=[...n].sort(mE),this.#o=r,this.#s={...r,
minHold:0,maxHold:1/0,fence:!0,renew:!0,heldBy:"wait"},this.#i=e.clock.monotonic(),this.#a=this.#i+(r.ifAvailable?0:r.wait),
this.#c=new Wt(e,r),this.#l=new Es(e,r)}run(){return this.#e.waits.add(this,this.#i),this.#p=this.#h(),this.#p}async#h(){
let{clock:e}=this.#e;try{for(;await this.#w()==="acquired";){if(this.#d)return new Kt(this.#t,this.#n,this.#u);let n={waitEndsAt:this.#a,
outageLimit:this.#c},r=await md(this.#e,this.#u,this.#o,n);if("holds"in r)return new Kt(this.#t,this.#n,r.holds);if(this.#f++,
await this.#S(this.#a-e.monotonic()),e.monotonic()>=this.#a||this.#f>=this.#o.maxAttempts)throw r.loss}await this.#S(2*this.#o.
commandTimeout);return}catch(n){throw Fe(n,"TIMEOUT")?await this.#S(fE).catch(()=>{}):this.#C(),n}finally{this.#c.stop(),
this.#e.waits.delete(this)}}async#w(){let e=await this.#k(this.#r,this.#g());return e==="acquired"||e==="unavailable"?e:
e==="one by one"?this.#E():Ne(this.#o)&&!this.#o.fair?(await this.#y(e),this.#E()):this.#E(e)}#g(){let{store:e}=this.#e,
{fair:n,wait:r,maxAttempts:o}=this.#o;if(n)return Ur;let s=o<1/0||!e.transport?.sharesProcess;return Qa(e,this.#o)&&s?Ur:
this.#i+Math.min(r*pE,hE)}async#y(e){await this.#S(this.#o.commandTimeout),await this.#b(e.keys);let n=this.#r.slice(0,this.#r.
indexOf(e.keys));await this.#k(n,Ur)!=="acquired"&&await this.#S(this.#o.commandTimeout)}async#E(e){let n=this.#r,r=e;for(;this.#u.
length<n.length;){let o=this.#u.length,s=r?n.indexOf(r.keys,o):n.length,i=s-o<=1||this.#l.current===1,a=n[o],c=i?await this.#b(
a):await this.#k(n.slice(o,s),Ur);if(c==="unavailable")return c;typeof c=="object"?r=c:i&&r?.keys===a&&(r=void 0)}return"\
acquired"}async#b(e){let n=new Se(this.#e,e,this.#s,this.#x()),r=await Qe(n);return r?.outcome!=="granted"?"unavailable":
(this.#A(n),this.#u.push(ce.granted(this.#e,n,r)),"acquired")}async#k(e,n){for(let r=0;r<e.length;){if(this.#l.current===
1)return"one by one";let o=e.slice(r,r+this.#l.current),s={names:o,settings:this.#s,pollsUntil:r>0?Ur:n},i=new ks(this.#e,
s,this.#x()),a=await Qe(i.acquisition);if(!a)return"unavailable";if(this.#A(i.acquisition),a.outcome==="granted"){this.#O(
i,a),r+=o.length;continue}if(i.script.mayHoldLocks&&await this.#R(i),typeof i.obstacle=="object")return i.obstacle;this.#T(
i)}return"acquired"}#T({obstacle:e,script:n}){e==="split"?this.#l.split(n.claims.length):this.#l.distrust()}#O({acquisition:e,
script:n},r){let{claims:o}=n;this.#d=o.length===this.#n.length;let s=this.#d?this.#o:this.#s,i={...r,fence:s.fence?r.fence:
void 0};for(let a of o)this.#u.push(ce.granted(this.#e,{claim:{...a,settings:s},settings:s},i));for(let{keys:a}of o.slice(
1))e.report.onAcquired(a)}async#R({acquisition:e,failure:n}){let{cleanup:r,report:o}=e,{commandTimeout:s,maxOutage:i=1/0}=this.#o,
a=Ne(this.#o),c=a?this.#a-this.#e.clock.monotonic():1/0,l=Math.min(s,i,c);if(!(await this.#v(l,r)||a))throw o.record(n??
me(l)),o.reportOutage()}#x(){return{calledAt:this.#i,mayOverrun:this.#m++>0,countEarlierRetries:()=>this.#f,outageLimit:this.#c}}#A({
schedule:e}){this.#f+=(this.#o.steal?e.attempts:e.requestsSent)-1}#C(){let e=this.#u.splice(0).map(n=>n.releaseQuietly());
return Q(this.#o.waitUntil,Promise.all(e))}async#S(e){this.#u.length>0&&await this.#v(e,this.#C())}async#v(e,n){let{clock:r}=this.#e;
return e<=0?!1:Pn(this.#e,this.#o.signal,r.monotonic()+e,o=>_(r,e,n,o).then(()=>!0,()=>!1))}get until(){return this.#a}settled(){
return this.#p??Promise.resolve()}end(){}};function yE(t){let e=new Set;return n=>{if(n.type==="waiting"){if(e.has(n.name))
return;e.add(n.name)}t(n)}}function Hr(t,e,n){return!e||e.refusedBy?.has(t)?n(void 0):n(e).catch(r=>{if(!wE(r))throw r;return gE(t,e,()=>n(void 0))})}
async function gE(t,e,n){e.refusedBy??=new Set,e.refusedBy.add(t);try{return await n()}catch(r){throw vn(r)&&e.refusedBy.
delete(t),r}}function wE(t){let e=T(t);return e.controlFlow?!1:!e.retryable||Vo(t)||_n(e)}function Qt(t,{outcome:e,left:n},r){
if(!r||n<0)return e;let o=dt(t,r.began)<n/2;return e==="gone"?o?"missing":"gone":e==="unrecorded"?o?"unrecorded":"gone":
e}var EE=["wantsFence"],Te={acquire:{kind:"acquire",args:["token","ttl","recordTtl","wantsTimeLeft"],outcomes:["granted","\
busy","relayed","spent"]},extend:{kind:"extend",args:["token","ttl"],outcomes:["held","gone","forced","busy"]},release:{
kind:"release",args:["token","keepFor","recordTtl","receiptMode"],outcomes:["freed","gone","forced","unrecorded"]},force:{
kind:"force",args:["token","ttl","recordTtl","expected"],outcomes:["granted","busy","gone"]},query:{kind:"query",args:["\
wantsValue"],outcomes:["held","shared","kept","free"]},scan:{kind:"list",args:["cursor","pattern"],outcomes:[]},join:{kind:"\
acquire",args:["token","ttl","recordTtl","fence"],outcomes:["held","gone"]},"list-acquire":{kind:"acquire",args:["token",
"ttl","recordTtl","fair","suspect","otherIds"],outcomes:["granted","busy","spent"],counted:["busy"],positioned:"busy"},"\
queue-acquire":{kind:"acquire",args:["token","ttl","recordTtl","address","entryTtl","waited","fair"],outcomes:["granted",
"spent","busy","waiting","watch","handed"],counted:["waiting","watch","handed"],texts:{handed:"value"}},"queue-release":{
kind:"release",args:["token","keepFor","recordTtl","address","nextToken","nextTtl","receiptMode"],outcomes:["freed","gra\
nted","gone","forced","unrecorded"]},"shared-acquire":{kind:"acquire",args:["token","ttl","recordTtl","address","entryTt\
l","waited","fair"],outcomes:["granted","spent","busy","waiting","watch","handed"],counted:["waiting","watch","handed"],
texts:{handed:"value"}},"shared-extend":{kind:"extend",args:["token","ttl"],outcomes:["held","gone","forced","busy"]},"s\
hared-release":{kind:"release",args:["token","keepFor","recordTtl","address","forced","receiptMode"],outcomes:["freed","\
gone","forced","unrecorded"]},"shared-query":{kind:"query",args:["unused"],outcomes:[]},"quorum-acquire":{kind:"acquire",
args:["token","ttl","recordTtl","wantsTimeLeft","wantsUptime"],outcomes:["granted","busy","spent"],texts:{granted:"run",
busy:"value"}},"quorum-extend":{kind:"extend",args:["token","ttl"],outcomes:["held","gone","forced","busy"],timed:"gone"},
"quorum-repair":{kind:"acquire",args:["token","ttl","recordTtl","fence","deadline"],outcomes:["held","gone"]},"quorum-re\
lease":{kind:"release",args:["token","keepFor","recordTtl","receiptMode"],outcomes:["freed","gone","forced","unrecorded"]},
"quorum-query":{kind:"query",args:["unused"],outcomes:["held","free"],texts:{held:"value"}},"flight-acquire":{kind:"acqu\
ire",args:["token","ttl","recordTtl","wantsTimeLeft","failuresAfter","resultsAfter"],outcomes:["granted","busy","relayed",
"flying","spent","kept","failed"],texts:{kept:"result"}},"flight-query":{kind:"acquire",args:["wantsFence"],outcomes:["k\
ept","failed","free"],texts:{kept:"result"}},"flight-store":{kind:"release",args:["token","resultTtl","result"],outcomes:[
"held","gone"]},"result-release":{kind:"release",args:["token","keepFor","recordTtl","receiptMode"],outcomes:["freed","g\
one","forced","unrecorded","refused"],texts:{refused:"reason"}},"result-queue-release":{kind:"release",args:["token","ke\
epFor","recordTtl","address","nextToken","nextTtl","receiptMode"],outcomes:["freed","granted","gone","forced","unrecorde\
d","refused"],texts:{refused:"reason"}}};function W(t,e){let n=Te[t].args,r={};for(let[o,s]of n.entries())r[s]=e[o]??"";
return r}function Wn(t,e){let n=Te[t].args,r=n.map(s=>bE(e[s])),o=s=>r[s]===""&&EE.includes(n[s]);for(;o(r.length-1);)r.
pop();return r}function bE(t){return t===void 0||t===!1?"":t===!0?"1":`${t}`}function xd(t,{resultTtl:e,result:n}){return[
...t,`${e}`,n]}function Ad(t){let[e="",n=""]=t.slice(-2);return{releaseList:t.slice(0,-2),resultTtl:e,result:n}}var kE=Te["result-queue-release"],Cd=t=>t<1/0?t:void 0,gt=class{transport;clock;#e;#t=e=>{throw new A(ke(this.transport,
e))};constructor(e,n,r){this.transport=e,this.clock=n,this.#e=r}script(e,n,r,o,s={}){let i=typeof o=="function"?()=>Wn(n,
o()):Wn(n,o),a=s.replies??Te[n];return this.#n(e,this.#e[n],a,r,i,s)}#n(e,n,r,o,s,{onLate:i}={}){let a=({reply:u,sentAt:d})=>ru(
u,r,d),c;return e(u=>{let d=typeof s=="function"?s():s;return c=this.#r(()=>this.transport.eval(n,o,d,Cd(u))),c}).then(a,
u=>{let d=ke(this.transport,u);throw i&&d.kind==="timeout"&&c.then(a).then(i,()=>{}),new A(d)})}#r(e){let n=H(this.clock);
return e().then(r=>({reply:r,sentAt:n}))}list(e,n,r,o){let s=this.#e[n],i=Wn(n,o);return e(a=>this.transport.eval(s,r,i,
Cd(a))).then(Aa,this.#t)}set({keys:e,token:n,settings:r},o){let s={nx:!0,px:r.ttl};return o(a=>this.#r(()=>this.transport.
set(e.lock,n,s,a))).then(({reply:a,sentAt:{mono:c,wall:l}})=>{if(a!==null){if(a!=="OK")throw U(a);return{outcome:"grante\
d",left:r.ttl,fence:void 0,mono:c,wall:l}}},this.#t)}async getMany(e,n){try{return await this.transport.getMany?.(e,n)}catch(r){
return this.#t(r)}}async acquire({keys:e,token:n,settings:r},{fence:o,wantsTimeLeft:s},i){let a={token:n,ttl:r.ttl,recordTtl:o?
r.recordTtl:void 0,wantsTimeLeft:s},c=await this.script(i,"acquire",[e.lock,e.record],a);if(c.outcome==="granted"&&o!==!!c.
fence)throw U([c.outcome]);return c}release(e,n,{keys:r,values:o,receipt:s},i){let a=this.#e[e],c=s?[...r,s.key]:r,l=Wn(
e,{...o,receiptMode:s?.mode}),u=d=>{if(!d)return this.#n(i,a,Te[e],c,l);let{value:m,ttl:f}=d,p=[...c,ct+n.claim.keys.lock],
h=xd(l,{resultTtl:f,result:m});return this.#n(i,Xe+a,kE,p,h).then(y=>{if(y.outcome==="refused")throw new E(`${y.reason}`,
{definitive:!0});return y}).catch(async y=>{let g=Bo(ke(this.transport,y),m),{failure:b}=g;if(!b.refused||b.retryable)throw g;
let O=await u(d.instead);return d.refused?.(b),O})};return u(n.result?.())}async*scan(e,n){let r=`${e.replace(/[\\*?[\]^-]/g,
"\\$&")}*`;for(let o of this.transport.nodes?.()??[this.transport]){let s="0";do{let i=Wn("scan",{cursor:s,pattern:r}),a=await n(
()=>RE(o,e,i).catch(this.#t));s=a.shift(),yield*a}while(s!=="0")}}};function RE(t,e,n){return t.connection==="single"?SE(
t,e,n):TE(t,e,n)}async function SE(t,e,n){try{return Ss(await t.eval(ve,[e],n))}catch(r){if(!hu(ke(t,r)))throw r;return Ss(
await t.eval(ve,[],n))}}async function TE(t,e,n){try{return Ss(await t.eval(ve,[],n))}catch(r){if(!_n(ke(t,r)))throw r;return t.
eval(ve,[e],n).then(Ss,()=>{throw r})}}function Ss(t){let e=Aa(t);if(!e.length)throw U(t);return e}var vd=`
local stored = redis.call('GET', KEYS[3]) or ''
local fence, kind = stored:${gs}
`,_d=`
local function read_last_fence()
  local known = tonumber((redis.call('GET', KEYS[2]) or ''):match('^%d+') or 0)
  if known > 0 then return ('%.0f'):format(known) end

  local time = redis.call('TIME')
  return ('%.0f'):format(time[1] * 1000000 + time[2])
end
`,Ld=`
local token, ttl, record_ttl, wants_time_left, failures_after, results_after = unpack(ARGV)
${vd}${_d}
-- Return what is stored if it is new enough.
local function is_newer(after) return after ~= '' and tonumber(fence) > tonumber(after) end
if kind == '${ht}' and is_newer(results_after) then return { 'kept', -1, fence, stored:sub(#fence + 2) } end
if kind == '${yt}' and is_newer(failures_after) then return { 'failed', -1, fence, '=' } end

-- Otherwise, try to become the caller that computes.
${D}
local held = call('GET', lock)
local function acquire() ${ja}
end
local response = acquire()
if response[1] == 'granted' then
  if kind == '${yt}' then redis.call('DEL', KEYS[3]) end
  return response
end

-- Tell the waiter which fencing token a new result will exceed, and whether it will be notified.
if results_after == '' then
  response[3] = read_last_fence()
elseif kind then
  response[3] = fence
end
if response[1] == 'relayed' and held:${kr} then response[1] = 'flying' end
return response`,Pd=`
local wants_last = ARGV[1]
${vd}${_d}
if wants_last == '1' then return { 'free', -1, read_last_fence(), '=' } end
if not kind then return { 'free', -1, '', '=' } end
if kind == '${yt}' then return { 'failed', -1, fence, '=' } end
return { 'kept', -1, fence, stored:sub(#fence + 2) }`,jn=`
local token, ttl, value = unpack(ARGV)
${D}
local stored_fence = tonumber((call('GET', KEYS[3]) or ''):${Wa} or 0)
local fence = tonumber(value:${Wa})
if stored_fence == fence then return reply('held') end
if stored_fence > fence or call('GET', lock) ~= token then return reply('gone') end

call('SET', KEYS[3], value, 'PX', ttl)
return reply('held')`;var Va=`
local time = call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
`,Ya=`
local queue, entry = KEYS[3], address .. ' ' .. token

-- Removes a queue entry, and its address if the caller polls. Deletes the queue along with its last entry.
local function dequeue(entry, id)
  if call('ZREM', queue, entry, id) == 0 then return end
  if redis.pcall('ZCOUNT', queue, '0', '${G}') == 0 then call('DEL', queue) end
end

-- Returns the first live waiter, and removes the expired entries and spent tokens ahead of it. Stops after 200, so that\

-- a long queue cannot block Redis.
local function first_waiter()
  for _ = 1, ${wn} do
    local entry = call('ZRANGE', queue, '0', '0')[1] or ''
    local address, token = entry:match('^(%S+) (.*)$')
    if not token then return end

    local id, left = token:${ge}, math.floor((call('ZSCORE', queue, address) or 0) - now)
    -- No entry has more than 11 s left, unless the server's clock was set back.
    if left > 0 and left < ${xr} and not items:find(id, 1, true) then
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
`,Id=`${Va}
local last_fence, items, mark = read_record(id)
${Ya}`,Xa=`
if entry_ttl == '' then return reply('busy', left, '', held) end

-- This write comes first because it works even if Redis is out of memory, and lets the later writes through.
call('PEXPIRE', queue, '${Ar}')

-- Refresh the address, which keeps all of its entries alive.
call('ZADD', queue, ms(now + entry_ttl), address)

local ahead = call('ZRANK', queue, entry)
if not ahead then
  -- Remove expired addresses.
  call('ZREMRANGEBYSCORE', queue, '${G+1}', ms(now))

  -- A new waiter goes to the back regardless of the clock. One whose entry was lost rejoins at the time its call began.\

  local began_at = now - ${at} - (tonumber(waited) or 0)
  local back = waited == '' and call('ZREVRANGEBYSCORE', queue, '${G}', '0', 'WITHSCORES', 'LIMIT', '0', '1')[2]
  call('ZADD', queue, ms(math.max((back or 0) + 1, began_at)), entry)

  -- A queue that this script has created has no TTL yet.
  ahead = call('ZRANK', queue, entry)
  if ahead == 0 then call('PEXPIRE', queue, '${Ar}') end
end

if held:sub(1, 1) == '${"?"}' then return { 'handed', left, '', '=' .. held, ahead } end

-- The first waiter has to watch a holder whose release will not notify it.
local may_sleep = ahead > 0 or held:sub(1, 1) == '${"."}' or held:${Lo}
local response = reply(may_sleep and 'waiting' or 'watch', left, '', held)
response[5] = ahead
return response`,Nd=`
local function fast_grant(token, ttl, ...)
  -- The record must be empty or start with a timestamp and its grant, and the token must be new to it.
  local text, id = redis.call('GET', KEYS[2]) or '', token:${ge}
  if text ~= '' then
    if text:sub(${we+1}, ${we+1}) ~= '${S}' then return end
    if text:find(id, 1, true) then return end
  end

  local time = redis.call('TIME')
  local fence = time[1] * 1000000 + time[2]
  if fence <= (tonumber(text:sub(1, ${we})) or 0) then return end

  if ... then redis.call('ZREM', KEYS[3], ...) end
  local items = id .. text:sub(${we+1}, ${we+Ee}):gsub('%${S}', '${z}', 1)
  redis.call('SET', KEYS[2], ('%.0f'):format(fence) .. '${S}' .. items, 'PX', record_ttl)
  redis.call('SET', KEYS[1], token, 'PX', ttl)
  return fence
end
`,Dd=`
local token, ttl, record_ttl, address, entry_ttl, waited, fair = unpack(ARGV)
${Nd}
local held = redis.call('GET', KEYS[1])
local may_overtake = waited == '' and fair == ''

-- Grant without reading the queue if the lock is free and the caller may overtake, or if it is already the caller's.
if not held and may_overtake then
  local fence = fast_grant(token, ttl)
  if fence then return fence end
end
${D}
if held or may_overtake then ${$r} end

${Id}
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
${Xa}`,Wr=`
local token, keep_for, record_ttl, address, next_token, next_ttl, receipt_mode = unpack(ARGV)
local receipt = receipt_mode ~= '' and KEYS[4]
${Dn}${Nd}
local held = redis.call('GET', KEYS[1])
local holds = held == token or held == '${"?"}' .. token
local frees = holds and keep_for == '0'
${Ka}
if frees then
  local first_entry, second_member = unpack(redis.call('ZRANGE', KEYS[3], '0', '1'))

  -- Nobody is waiting, so free the lock.
  if not first_entry then
    notify_flight()
    free_lock()
    return ${1}
  end

  write_receipt()

  -- Grant the lock directly to a waiter in this process, which saves a message and a round trip.
  if first_entry == address .. ' ' .. next_token then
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

${D}${Id}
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
${Ga}`;var Md=`
local wants_uptime = ARGV[5]
local function acquire() ${Ba}${$r}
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
return response`,qd=`
local function extend() ${ws}
end
local response = extend()

if response[1] == 'gone' then
  local time = redis.call('TIME')
  response[3] = ('%.0f'):format(time[1] * 1000000 + time[2])
end
return response`,Fd=`
local token, ttl, record_ttl, agreed, deadline = unpack(ARGV)
-- Some versions of gopher-lua overwrite another local if these are a single assignment.
agreed = tonumber(agreed)
deadline = tonumber(deadline)
${D}
local held, time = call('GET', lock), call('TIME')
local now = time[1] * 1000000 + time[2]
local last_fence, items, mark
if record_ttl ~= '' then last_fence, items, mark = read_record(id) end

-- Restore the lock.
local has_ended = mark == '${yn}' or mark == '${ae}'
if not held and ttl ~= '' and not has_ended and now <= deadline then
  call('SET', lock, token, 'PX', ttl)
  held = token
end
if held ~= token then return reply('gone') end

-- Make this token the last grant, with at least the agreed fencing token.
if record_ttl ~= '' then
  local recorded = tonumber(last_fence) or 0
  if mark ~= '${S}' or recorded < agreed then
    local fence = math.max(agreed, recorded)
    local at = mark and items:find(id, 1, true)
    if at then items = items:sub(1, at - 2) .. items:sub(at + ${23}) end

    last_fence = ('%.0f'):format(fence)
    local text = last_fence .. '${S}' .. id .. items:gsub('%${S}', '${z}'):sub(1, ${Ee})
    call('SET', record, text, 'PX', ms(math.max(0, math.ceil((fence - now) / 1000)) + record_ttl))
  end
end
return reply('held', call('PTTL', lock), last_fence)`,Ts=`
local token, _, record_ttl = unpack(ARGV)
local function release() ${Ye}
end
local response = release()

-- Change the token's mark, unless it was forced out.
if record_ttl ~= '' and response[1] then
  local text = redis.call('GET', KEYS[2]) or ''
  local at = text:find(token:${ge}, 1, true)
  local mark = at and text:sub(at - 1, at - 1)
  if mark == '${S}' or mark == '${z}' then
    redis.pcall('SET', KEYS[2], text:sub(1, at - 2) .. '${yn}' .. text:sub(at), 'KEEPTTL')
  end
end
return response`,$d=`
local token = ''
${D}
local held = call('GET', lock)
if not held then return reply('free') end

local holder_id = held:${ge}
local last_fence, _, mark = read_record(holder_id)
return { 'held', call('PTTL', lock), #holder_id == ${23} and mark == '${S}' and last_fence or '', '=' .. held }`;var Ud=t=>String(t).slice(1),Hd=`${Va}
local held = call('GET', lock)
local shared_fence = held and held:${Po}
local is_shared = type(shared_fence) == 'string'
local score = tonumber(call('ZSCORE', holders, token))
local is_active = score and score > now

-- Returns a token's limit, which is 0 if it wants an exclusive lock, and its weight.
local function terms_of(other)
  local limit, weight = other:${Ul}
  return limit == '*' and math.huge or tonumber(limit) or 0, tonumber(weight) or 1
end

local function list_further_permits(other)
  local members, _, weight = {}, terms_of(other)
  for number = 2, weight do members[number - 1] = ${jl} end
  return members
end

-- Scores all permits of a token in one write, so that a stopped script cannot leave only some of them.
local function hold_permits(other, expiry, marker)
  local list = { expiry, (marker or '') .. other }
  for _, member in ipairs(list_further_permits(other)) do
    list[#list + 1] = expiry
    list[#list + 1] = member
  end
  call('ZADD', holders, unpack(list))
end

-- Returns the largest score, or 0 if there is none.
local function read_latest()
  return tonumber(call('ZREVRANGEBYSCORE', holders, '+inf', '-inf', 'WITHSCORES', 'LIMIT', '0', '1')[2] or 0)
end

-- A shared lock expires with its last holder.
local function set_expiry(latest)
  local left = math.ceil(latest) - now
  if is_shared and left > 0 then call('PEXPIRE', lock, ms(left)) end
  call('PEXPIRE', holders, ms(math.max(0, left) + ${Ie}))
end
`,OE=2**31-1,Wd=`
local holders = KEYS[4]
${Hd}
-- Removes expired tokens, because some callers never release and others never confirm.
local function remove_expired() call('ZREMRANGEBYSCORE', holders, ms(${Ie} - now), ms(now - ${Ie})) end

-- Sets the score to -now + 0.25, which is written as -(now - 1).75.
local function mark_lost(other) call('ZADD', holders, ms(1 - now) .. '${Ud(1-En)}', other) end

-- Returns the ms until enough permits have expired for a token to join the holders, or nothing if it has room now.
local function time_until_room(other)
  local limit, weight = terms_of(other)
  local rank = limit - weight
  if rank < 0 then return math.huge end
  if rank > ${OE} then return nil end

  local expiry = tonumber(call('ZRANGE', holders, ms(rank), ms(rank), 'REV', 'WITHSCORES')[2] or 0)
  if expiry > now then return math.floor(expiry - now) end
end
`,jd=`${Ya}
-- Skip the queue commands in the common case that there is no queue.
if not has_queue then
  first_waiter = function() end
  dequeue = first_waiter
end

-- Whether there is a waiter, and it wants several permits.
local function is_heavy(waiter)
  if not waiter then return false end
  local _, weight = terms_of(waiter.token)
  return weight > 1
end

-- Admits shared waiters from the front of the queue while their limits allow. It stops at 64, because each of them
-- admits more when it confirms. Returns true if no waiter is left ahead of this caller.
local has_admitted, blocked_waiter = false, nil
local function admit_waiters()
  for _ = 1, ${Io} do
    local waiter = first_waiter()
    if not waiter or waiter.token == token then return true end

    -- A waiter that is already a holder or a tombstone only loses its entry.
    local is_new = not call('ZSCORE', holders, waiter.token)
    if is_new and time_until_room(waiter.token) then
      blocked_waiter = waiter
      return
    end

    dequeue(waiter.entry, waiter.id)
    if is_new then
      hold_permits(waiter.token, ms(now + waiter.left) .. '${Ud(Cr)}')
      has_admitted = true
      wake(waiter)
    end
  end
end
`,Bd="call('PTTL', KEYS[3]) ~= -2",Gd=`
local token, ttl, record_ttl, address, entry_ttl, waited, fair = unpack(ARGV)
${D}${Wd}
-- A caller that has no room and stays out of the queue needs nothing else.
local until_room = is_shared and not score and time_until_room(token)
if until_room and entry_ttl == '' then return reply('busy', until_room) end

local last_fence, items, mark = read_record(id)
local has_queue = waited ~= '' or ${Bd}
${jd}
local function add_holder()
  score = now + ttl
  hold_permits(token, ms(score))
end

-- Grants the permits of a lock that is already shared. A duplicate request keeps its expiry.
local function grant_permit()
  local is_confirmed = score and score % 1 == 0
  if not is_confirmed then
    remove_expired()
    add_holder()
  end

  dequeue(entry, id)
  admit_waiters()
  set_expiry(read_latest())
  return reply('granted', score - now, shared_fence)
end

-- Any holders still listed lost the lock to a DEL or by force. Up to 1000 of them become tombstones, so that a delayed
-- duplicate cannot admit them again, and the rest are removed.
local function clear_holders()
  local lost = call('ZREVRANGEBYSCORE', holders, '+inf', '(' .. ms(now), 'LIMIT', '0', '${bn}')
  for _, other in ipairs(lost) do mark_lost(other) end
  if #lost == ${bn} then call('ZREMRANGEBYSCORE', holders, '(' .. ms(now), '+inf') end
  remove_expired()
end

-- Turns a free or reserved lock into a shared lock, with this caller as its first holder.
local function open_shared(fence)
  -- A set of only tombstones was pruned by the release that wrote the last one.
  if read_latest() > 0 then clear_holders() end

  -- The lock comes last, so that a stopped script cannot leave it without a holder, or its holders without a TTL.
  add_holder()
  call('PEXPIRE', holders, ms(ttl + ${Ie}))
  call('SET', lock, ${Gl}, 'PX', ttl)
  is_shared = true

  dequeue(entry, id)
  admit_waiters()
  if has_admitted then set_expiry(read_latest()) end
  return reply('granted', score - now, fence)
end

-- Confirm a lock that was handed over to this caller. It has its fencing token, unless the record was lost.
if held == '${"?"}' .. token then
  -- This write comes first because it works even if Redis is out of memory, and lets the later writes through.
  call('PEXPIRE', lock, ttl)
  if mark == '${S}' then return open_shared(last_fence) end
  return open_shared(record_grant(id, items, record_ttl, next_fence(last_fence, time)))
end

-- The caller was admitted from the queue, or this request is a duplicate.
if is_shared and is_active then return grant_permit() end

-- Any other token that is among the holders or in the record is spent.
if score or mark then
  dequeue(entry, id)
  return reply('spent')
end

-- A new caller may overtake, but not a waiter for several permits, which would starve while minHold keeps them.
local function may_overtake()
  return waited == '' and fair == '' and not is_heavy(first_waiter())
end

-- A free lock goes to the first waiter, unless this caller may overtake.
if not held and not may_overtake() then held = hand_over() end
if not held then return open_shared(record_grant(id, items, record_ttl, next_fence(last_fence, time))) end

-- Join the holders if there is room after the waiters ahead have their permits.
if is_shared then
  local is_next = admit_waiters()
  if has_admitted then until_room = time_until_room(token) end
  if is_next and not until_room then return grant_permit() end
  if has_admitted then set_expiry(read_latest()) end
end

local left = until_room or call('PTTL', lock)
${Xa}`,Kd=`
local token, ttl = ARGV[1], tonumber(ARGV[2])
${D}
local holders = KEYS[2]
${Hd}
if not held then return reply('gone') end
if not is_active then return reply('busy') end
if not is_shared then return reply('forced') end

if ttl and score < now + ttl then
  -- The score comes last, because the holder relies on it, so the keys must outlast it even if the script is stopped.
  -- PEXPIRE also works if Redis is out of memory, and lets the ZADD through.
  set_expiry(math.max(read_latest(), now + ttl))
  hold_permits(token, ms(now + ttl))
end
return reply('held', ttl or math.floor(score - now))`,Os=`
local token, keep_for, record_ttl, address, forced, receipt_mode = unpack(ARGV)
local receipt = receipt_mode ~= '' and KEYS[5]
${Dn}${D}${Wd}
-- Only a waiter's turn needs the record.
local has_queue, last_fence, items = ${Bd}
if has_queue then last_fence, items = read_record(id) end
${jd}
-- Returns 'holding', 'lost' (to a DEL or by force), 'ended' (released or expired) or 'unknown'.
local function token_state()
  if held == '${"?"}' .. token then return 'holding' end
  if is_active then return is_shared and 'holding' or 'lost' end
  if not score then return 'unknown' end
  return score % 1 == ${En} and 'lost' or 'ended'
end

local state = token_state()
local holds = state == 'holding'
local was_first = has_queue and call('ZRANK', queue, entry) == 0
if holds then write_receipt() end
remove_expired()
dequeue(entry, id)

-- Keep the permits for the rest of minHold, or remove the further ones. After the tombstone, a retry of a stopped scrip\
t
-- would do neither.
local keeps = holds and is_shared and keep_for ~= '0'
local further = list_further_permits(token)
if keeps then
  hold_permits(token, ms(now + keep_for), '${"."}')
elseif score and score > 0 and #further > 0 then
  -- Even expired ones, which would return if the server's clock were set back.
  call('ZREM', holders, unpack(further))
end

-- Leave a tombstone, even for an unknown token, whose acquire request may still arrive.
if state == 'lost' or (holds and forced == '1') then
  mark_lost(token)
else
  call('ZADD', holders, ms(-now), token)
end

-- A token with a tombstone checks for other holders too, because its first release may have been stopped here.
local latest = read_latest()
local was_last = holds
if is_shared then was_last = score and latest <= now end

if was_last then
  -- Hand the lock over, or delete it if nobody is waiting.
  local successor = hand_over()
  if not successor then call('DEL', lock) end
  -- The set outlasts each holder of a shared lock by a tombstone's TTL. A stopped first grant may have left it none.
  if not (is_shared and is_active) then call('PEXPIRE', holders, '${Ie}') end
else
  -- Pass the permits on. With minHold, or when the first waiter gives up, no release may follow, so wake the next waite\
r.
  if holds then admit_waiters() end
  if keep_for ~= '0' or was_first then
    wake(first_waiter())
  elseif is_heavy(blocked_waiter) then
    -- It now needs fewer permits to expire, so it may have room sooner than it was told.
    wake(blocked_waiter)
  end

  -- The keys keep their expiry if it is that of another holder.
  if has_admitted then
    set_expiry(read_latest())
  elseif keeps or not is_active or score > latest then
    set_expiry(latest)
  end
end

if holds or has_receipt() then return reply('freed') end
if state == 'ended' then return reply('gone', reach) end
if state == 'lost' and held then return reply('forced') end
return reply('unrecorded', reach)`,xs=`
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local found = redis.call('ZREVRANGEBYSCORE', KEYS[4], '+inf', ('(%.0f'):format(now), 'WITHSCORES', 'LIMIT', '0', '${bn}'\
)

local response = {}
for i = 1, #found, 2 do response[#response + 1] = ('=%.0f %s'):format(math.floor(found[i + 1] - now), found[i]) end
return response`;var jr={acquire:wd,extend:ws,release:Ye,force:kd,query:Rd,scan:ve,join:bd,"list-acquire":Td,"queue-acquire":Dd,"queue-re\
lease":Wr,"shared-acquire":Gd,"shared-extend":Kd,"shared-release":Os,"shared-query":xs},za={"flight-acquire":Ld,"flight-\
query":Pd,"flight-store":jn},Ja={...jr,"quorum-acquire":Md,"quorum-extend":qd,"quorum-repair":Fd,"quorum-release":Ts,"qu\
orum-query":$d,...za,"result-release":Xe+Ye,"result-queue-release":Xe+Wr},wt=new Map(Object.entries(Ja).map(([t,e])=>[e,
t]));var Bn=1e3,xE=3e4,Qd=1e4,As=class{transport;background;shared=new Map;#e;#t=!1;constructor(e,n,r){this.transport=e,this.
background=n,this.#e=r}listen(e,n){let r=this.shared.get(e)??new Za(this,e);return this.transport.sharesProcess&&this.shared.
set(e,r),r.add(n),r}report(e,n){n&&!this.#t&&this.#n(e,n),this.#t=!!n}#n(e,n){let r=ke(this.transport,n),o=Y(this,e.keys.
name,"subscribe to notifications for lock",r);ft({emit:this.#e,clock:this.background},e,{during:"acquire",error:o,since:e.
calledAt})}close(){for(let e of this.shared.values())e.close()}},Za=class{name;isSubscribed=!1;#e;#t=new Set;#n;#r=!1;#o=-1/0;#s;constructor(e,n){
this.#e=e,this.name=n}get heartbeat(){return this.isSubscribed&&this.#e.transport.wakeups?.interval||Bn}add(e){this.#t.add(
e)}delete(e){let{transport:n,background:r}=this.#e;!this.#t.delete(e)||this.#t.size||(!n.sharesProcess||!(this.#n||this.#r)?
this.close():this.#s??=r.timer(xE,()=>this.close()))}subscribe(e){this.#i(),!this.#n&&this.#e.background.monotonic()>=this.#o&&
this.#c(e)}resubscribe(e){let{transport:n,background:r}=this.#e,o=r.monotonic();!this.isSubscribed||!n.sharesProcess||o<
this.#o||(this.#o=o+Qd,this.#a(!0),this.#c(e))}close(){this.#i(),this.#a(),this.#r=!1,this.#t.size||this.#e.shared.delete(
this.name)}#i(){this.#s?.cancel(),this.#s=void 0}#a(e){this.#n?.(e),this.#n=void 0,this.isSubscribed=!1}#c(e){let n=this.#e,
r=()=>{};this.#n=r;let o=s=>{for(let i of this.#t)i(s)};n.transport.wakeups?.listen(this.name,o,e.keys.lock).then(s=>{let i=pt(
s);if(this.#n!==r)return i();this.#n=i,this.isSubscribed=!0,this.#r=!1,n.report(e),o("")},s=>{this.#n===r&&(this.#a(),this.#r&&
(this.#o=n.background.monotonic()+Qd),this.#r=!0,n.report(e,s))})}};var Br=({caller:{keys:t,settings:e}})=>e.isShared?We+t.lock:t.lock,Cs=class{address;channel;#e;#t=new Map;#n=new Map;constructor(e,n){
this.#e=e,this.address=n}expect(e){this.#e.shared.has(this.address)&&this.#r(e)}#r(e){this.#t.size||(this.channel=this.#e.
listen(this.address,this.#s)),this.#t.set(e.id,e)}add(e){let n=this.#n.get(Br(e))??this.#o(e);n.entries.add(e),this.#r(e),
this.channel.subscribe(e.caller),n.first===e&&(n.heartbeat?.cancel(),n.heartbeat=this.#e.background.timer(this.channel.heartbeat,
()=>{n.heartbeat=void 0,n.first.caller.wake()}))}#o(e){let n=new Set([e]),r={entries:n,first:e,rest:n.values()};return r.
rest.next(),this.#n.set(Br(e),r),r}isFirst(e){return this.#n.get(Br(e))?.first===e}firstExclusive(e){return this.#n.get(
e)?.first}remove(e){if(!this.#t.size||!this.#t.delete(e.id))return;this.#t.size||this.channel.delete(this.#s);let n=this.#n.
get(Br(e));if(!n?.entries.delete(e)||n.first!==e)return;let r=n.rest.next().value;if(!r){n.heartbeat?.cancel(),this.#n.delete(
Br(e));return}n.first=r,n.isBehindExpired=!e.wasNotified&&e.ahead>=wn,(e.wasGranted&&!e.wasNotified&&e.caller.settings.isShared||
!n.heartbeat||!this.channel.isSubscribed)&&r.caller.wake()}onReleased(e){if(this.#n.size!==0)for(let n of[this.#n.get(e),
this.#n.get(We+e)])n?.isBehindExpired&&n.first.caller.wake()}wake(e){let n=this.#t.get(e);return n?.caller.wake(),n}#s=e=>{
let n=this.wake(e.split(" ")[0]);if(n&&(n.wasNotified=!0),!e)for(let{first:r}of this.#n.values())r.caller.wake()}};var AE=1e3,CE=10,vs=class{runner;#e;#t;#n=-1/0;constructor(e,n){this.runner=e,this.#e=n}get arePermitted(){return this.runner.
clock.monotonic()>=this.#n}bypassOrRethrow(e){if(!vn(e))throw e;this.#n=this.runner.clock.monotonic()+AE}localQueues(){if(this.#t)
return this.#t;let{clock:e,transport:n}=this.runner,r=new Cs(this.#e,`holdfast:${btoa(String.fromCharCode(...e.randomBytes(
15)))}`);return n.sharesProcess&&(this.#t=r),r}async release(e,n,r){let{keys:o,token:s,settings:i}=e.claim,{address:a=this.#t?.
address??L(s),purpose:c}=e,{runner:l}=this,{recordTtl:u}=i,d=e.keepFor?.()??0;if(ie(s).isShared){let h={token:s,keepFor:d,
recordTtl:u,address:a,forced:c==="force"},y=await l.release("shared-release",e,{keys:Rn(o),values:h,receipt:n},r);return y.
outcome==="freed"&&this.#t?.onReleased(o.lock),Qt(l.clock,y,n)}let m=this.#t?.firstExclusive(o.lock),f={token:s,keepFor:d,
recordTtl:u,address:a,nextToken:m?.token,nextTtl:m?.caller.settings.ttl},p=await l.release("queue-release",e,{keys:je(o),
values:f,receipt:n},r);if(p.outcome==="freed"&&this.#t?.onReleased(o.lock),m&&p.outcome==="granted"){this.#r(m,p,i.commandTimeout);
for(let h=0;h<CE;h++)await void 0}return p.outcome==="unrecorded"&&!i.fence&&(p.outcome="gone"),Qt(l.clock,p,n)}#r(e,n,r){
this.runner.clock.monotonic()-n.mono<=r&&(e.grant=n),e.wasNotified=!0,e.caller.wake()}};var ec=5e3,vE=80,_s=15,_E=.7,LE=.25,PE=1.5,IE=1/4,NE=1e3,DE=1/12,Ls=class{next=0;#e;#t=0;#n;#r=vE;#o=0;#s;constructor(e){
this.#e=e,this.#n=e.began;let{limit:n}=e.settings;this.#s=n<1/0?_s/n:_s}after(e,n){let{fair:r}=this.#e.settings;this.#a(
e,n);let o=Math.max(this.#s,Math.min(_s,this.#r/2)),s=e>0?_E*e:LE,i=r?s*this.#r:_s+o*e,a=(n-this.#n)/4,c=r&&e?ec:this.#e.
pause(),l=Math.max(i,a,this.#i(n)),u=Math.min(l,c,this.next+Bn);return this.next=Math.max(0,Math.ceil(2*u)||0),u}#i(e){let{
calledAt:n,settings:r,spreadDelay:o}=this.#e,s=(this.#t+1)*this.#o,i=n+r.wait-e,a=Math.min(s,i);return Math.min(IE*a,Math.
max(NE,o()))}#a(e,n){let r=this.#t-e;if(this.#t=e,r<=0)return;let o=(n-this.#n)/r;this.#r=Math.max(this.#s,Math.min(o,PE*
this.#r)),this.#o=Math.min(o,this.#o+DE*o),this.#n=n}};var Gr=class{caller;token;id;wasNotified=!1;wasGranted=!1;ahead=0;grant;needsMessageUntil=-1/0;schedule;constructor(e,n){
this.caller=e,this.token=n,this.id=L(n)}};var ME=1e3,qE=void 0,Ps=gn-qt+Bn,Is=class{#e;#t;#n=!1;#r=!1;#o;#s;constructor(e,n){this.#e=e,this.#t=n}get tag(){return this.#e.
settings.fair?":":void 0}get longestPause(){return this.#r?Bn:1/0}get#i(){return!!this.#t.runner.transport.wakeups&&this.#e.
settings.fair!==!1}get#a(){let{fair:e,isShared:n}=this.#e.settings;return e||n}attempt(e){let{claim:n,triesSetFirst:r,send:o}=e;
return!r||this.#a?this.#l(e):this.#t.runner.set(n,o).then(s=>s??this.#l(e))}leave(){let e=this.#o;if(e)return this.#o=void 0,
this.#s?.remove(e),this.#f(e)}get#c(){let{waits:e,settings:n}=this.#e;return e?n.fair||this.#i||this.#n:!1}#l(e){return this.#c?
this.#a?this.#d(e):this.#t.arePermitted?this.#d(e).catch(n=>(this.#t.bypassOrRethrow(n),this.#u(e))):this.#u(e):this.#u(
e)}async#u({claim:e,wantsTimeLeft:n,send:r}){let{settings:o,began:s}=this.#e,i=this.#a?await this.#p(new Gr(this.#e,e.token),
qE,r):await this.#t.runner.acquire(e,{fence:o.fence,wantsTimeLeft:n},r);return(i.outcome==="relayed"||o.isShared)&&!o.acceptsStarvation&&
(this.#n=i.mono-s>=ME),i.outcome==="spent"?{outcome:"spent"}:i.outcome==="granted"?this.#E(i,this.#o&&this.#f(this.#o)):
{outcome:"busy",left:i.left,owner:i.owner,neverExpires:n&&i.left<0}}async#d({claim:e,send:n}){let r=this.#m(e.token);if(r.
grant)return this.#y(r,r.grant);let o=this.#s?qt:Math.min(qt+(r.schedule?.next??0),gn),s=await this.#p(r,o,n);return s.outcome===
"granted"?this.#y(r,s):s.outcome==="spent"?{outcome:"spent"}:this.#h(r,s)}#m(e){return this.#o?.token===e?this.#o:(this.
leave(),this.#s=this.#i?this.#t.localQueues():void 0,this.#o=new Gr(this.#e,e),this.#s?.expect(this.#o),this.#o)}#f(e){return this.#s?.
address??e.id}#p(e,n,r){let{runner:o}=this.#t,{keys:s,settings:i,began:a}=this.#e,{isShared:c}=i,l=c?"shared-acquire":"q\
ueue-acquire",u=c?Rn(s):je(s),d=()=>({token:e.token,ttl:i.ttl,recordTtl:i.recordTtl,address:this.#f(e),entryTtl:n,waited:this.#r?
Math.round(o.clock.monotonic()-a):void 0,fair:i.fair});return o.script(r,l,u,d)}#h(e,n){let{clock:r}=this.#t.runner,{value:o}=n;
o&&this.#s?.wake(L(Ue(o))),this.#r=!0,e.ahead=n.waiters??0,this.#s?.add(e);let s=this.#w(e,n,r.monotonic());return{outcome:"\
busy",owner:o?F(o):n.owner,left:-1,pause:s,neverExpires:n.left<0}}#w(e,{outcome:n,left:r},o){let s=this.#s,i=e.ahead===0,
a=i||!s||s.isFirst(e),l=(i||a&&n==="handed")&&r>=0?r+1:1/0,u=s?.channel.isSubscribed&&n!=="watch";if(e.needsMessageUntil=
u?o+l-1:-1/0,e.schedule??=new Ls(this.#e),a&&!u){let m=Math.min(e.schedule.after(e.ahead,o),this.#g(o));return Math.min(
m,Math.max(l,this.#e.spreadDelay()))}let d=Math.max(ec,s.channel.heartbeat);return Math.min(d,l)}#g(e){let{settings:n,calledAt:r,
spreadDelay:o}=this.#e;if(n.fair)return Ps;if(o()===0)return 1/0;if(n.limit===1||n.weight>1)return Ps;let s=r+n.wait-e;return Math.
max(Ps,s-Ps)}#y(e,n){let r=this.#E(n,void 0);return e.wasGranted=!0,!e.wasNotified&&n.mono<e.needsMessageUntil&&this.#s?.
channel.resubscribe(this.#e),r}#E({outcome:e,left:n,fence:r,mono:o,wall:s},i){let a=this.#e.settings.fence;if(a&&!r)throw U(
[e]);let c=this.#r;return{outcome:"granted",left:n,fence:a?r:void 0,mono:o,wall:s,wasQueued:c,address:i}}};var FE={replies:{...Te.query,counted:Te.query.outcomes}},$E={replies:{outcomes:["held","free"],texts:{held:"value"}}},Ns=class{transport;runner;channels;oneByOneUntil=-1/0;#e;constructor(e,n,r,o){
this.transport=e,this.runner=new gt(e,n,jr),this.channels=new As(e,r,o),this.#e=new vs(this.runner,this.channels)}get tag(){
return this.transport.wakeups&&this.#e.arePermitted?":":""}begin(e){return e.settings.steal?{attempt:n=>this.#s(n)}:new Is(
e,this.#e)}async extend({claim:e,ttl:n,fence:r,onLate:o},s){let{keys:i,token:a}=e;if(ie(a).isShared)return this.runner.script(
s,"shared-extend",[i.lock,We+i.lock],{token:a,ttl:n},{onLate:o});let c=(...u)=>this.runner.script(s,"extend",[i.lock,...u],
{token:a,ttl:n},{onLate:o});if(r)return c(i.record);let l=await c();return l.outcome==="held"?l:c(i.record).catch(()=>l)}join({
keys:e,token:n,settings:r},o,s){let{ttl:i,recordTtl:a}=r;return this.runner.script(s,"join",[e.lock,e.record],{token:n,ttl:i,
recordTtl:a,fence:o})}release(e,n){let{claim:r,address:o,wasQueued:s}=e,i=()=>Hr(this,e.receipt,l=>this.#e.release(e,l,n)),
a=()=>Hr(this,e.receipt,l=>this.#t(e,l,n));return ie(r.token).isShared?i():!(Dl(r.token)||o||s||r.settings.fair)||!this.#e.
arePermitted?a():i().catch(l=>(Vo(l)||this.#e.bypassOrRethrow(l),a()))}async#t(e,n,r){let{keys:o,token:s,settings:i}=e.claim,
a=e.keepFor?.()??0;if(!n&&!a&&!UE(e)&&this.transport.deleteIf&&await this.#n(e.claim,r))return"freed";let l={token:s,keepFor:a,
recordTtl:i.fence?i.recordTtl:void 0},u=await this.runner.release("release",e,{keys:[o.lock,o.record],values:l,receipt:n},
r);return Qt(this.runner.clock,u,n)}async#n({keys:e,token:n},r){let{transport:o}=this;try{return await r(s=>o.deleteIf?.(
e.lock,n,s))===1}catch(s){let i=ke(o,s);if(i.situation==="rate-limited")throw new A(i);return!1}}async query({keys:e},n){
let r=await this.#r(e,n);if(!Vd(r))return Yd(r);let o=await this.#r(e,n);return!Vd(o)||o.fence===r.fence?Yd(o):{...o,holders:[
["",o.left]]}}async#r(e,n){let r=()=>this.runner.script(n,"query",[e.lock,e.record],{wantsValue:!1}),o=()=>this.runner.script(
n,"query",je(e),{wantsValue:!1},FE).catch(a=>(this.#e.bypassOrRethrow(a),r())),s=await(this.#e.arePermitted?o():r());if(s.
outcome!=="shared")return s;let i=await this.runner.list(n,"shared-query",Rn(e),{});return{...s,holders:i.map(HE)}}async force(e,n,r){
return(await this.#o(e,n,r))?.outcome??"free"}async#o({keys:e,token:n,settings:r},o,s){let{lock:i,record:a}=e,c=await this.
runner.script(o,"query",[i,a],{wantsValue:!0},$E);if(c.outcome==="free"||s&&c.value!==n&&!await s(o))return;let{ttl:l,recordTtl:u}=r;
return this.runner.script(o,"force",[i,a],{token:n,ttl:l,recordTtl:u,expected:c.value})}async#s({claim:e,send:n}){let r=await this.#o(
e,n);(!r||r.outcome==="gone")&&(r=await this.runner.acquire(e,{fence:!0,wantsTimeLeft:!1},n));let{outcome:o,left:s,fence:i,
owner:a,mono:c,wall:l}=r;return o==="spent"?{outcome:o}:o!=="granted"?{outcome:"busy",left:-1,owner:a,pause:0}:{outcome:o,
left:s,fence:e.settings.fence?i:void 0,mono:c,wall:l,wasQueued:!0}}scan(e,n){return this.runner.scan(e,n)}close(){this.channels.
close()}};function UE({claim:t,purpose:e,result:n}){return n||e==="overdue cleanup"?!0:e==="cleanup"&&t.settings.fence}function HE(t){
let[,e,n]=/^(\d+) (.+)$/s.exec(t)??[];if(!n)throw U(t);return[n,Number(e)]}function Vd({holders:t}){return t?.length===0}
function Yd(t){return t.holders?{...t,holders:t.holders.filter(([e])=>!ot(e))}:t}var tm=["skipIfHeld","ifAvailable"],tc={heldBy:"callback",extraOptions:tm},Xd={heldBy:"lease"},zd={heldBy:"lease",expires:!0};
function WE(t,e){let n=$n({},e,["prefix","clock","onEvent"]),{clock:r=dn,onEvent:o}=n,s=Ru(r);Jd(t)&&da(t);let i={tokens:new Ao(
r),clock:r,background:s,emit:o?pt(o):c=>_u(c,r),hasOnEvent:o!==void 0,waits:new Un,holds:new Un,cleanUps:new Un,closeListeners:new Set,
closing:void 0,isClosed:!1},a=Jd(t)?t.open(i):new Ns(To(t),r,s,i.emit);return rm(Object.assign(i,{store:a}),n)}function Jd(t){
return!!Object(t).majority}function Zd(t,e,n){if(typeof e=="function"||typeof n=="function")throw new w(`${t}() does not\
 take a callback. Use request(name, options, callback), which also releases the lock.`);Ho(t,e,tm,`${t==="acquire"?"Use \
tryAcquire(), which":"Remove it, because tryAcquire() always"} resolves to null if the lock is held.`)}function jE(t){if(v(
"wait",t?.wait??0,0,1/0)!==0)throw new w('tryAcquire() makes a single attempt. Remove "wait", or use acquire() to wait.')}
async function BE(t,e,n,r){let o=await nm(t,e,n);return o?await rs(o,r):n.skipIfHeld?void 0:r(null)}async function em(t,e,n){
let r=await nm(t,e,n);return r?(Ku(t,r),Bt(r)):null}function nm(t,e,n){if(Array.isArray(e))return new Rs(t,e,n).run();let r=new Se(
t,e,n);return Qe(r).then(o=>{if(o?.outcome==="granted")return ce.granted(t,r,o)})}function GE(t,e,n){if(n.length===1)return new ce(
t,e,n[0]);let r=fs(t),o=n.map(({claim:s})=>s.keys);return new Kt(t.clock,o,n.map(s=>new ce(r,e,s)))}function rm(t,e){let{
prefix:n="lock:"}=e,{store:r}=t,o=jo(e,tc),s=jo(e,Xd);function i(p,h){if(t.isClosed)throw Ce();let y=h.heldBy==="callbac\
k"?o:s;return p!==void 0&&(y=jo($n(e,p,h.extraOptions),h)),r.check?.(y),y}function a(p){return i(p,p?.ttl===void 0?Xd:zd)}
function c(){if(t.isClosed)throw Ce();return s}let l=p=>Ra(n,p),u=p=>Jl(n,p);function d(p,{isShared:h}){if(!Array.isArray(
p))return l(p);if(h&&p.length>1)throw new w('A multi-key lock does not support "limit" or mode: "shared". To take severa\
l permits of one name, use "weight".');let y=u([...new Set(p)]),[g]=y;if(!g)throw new w("The array of lock names is empt\
y. Pass at least one name.");if(y.length===1)return g;if(!r.join)throw new w("A quorum does not support multi-key locks.\
 Use a single server.");return y}async function m(p,h,y,g){if(typeof y!="function"&&R("callback",y,"a function"),g!==void 0)
throw new w("Options go before the callback: request(name, options, callback).");let b=i(h,tc);b.ifAvailable&&!b.skipIfHeld&&
zl(y,'To skip the work instead, use "skipIfHeld".');let ne=d(p,b);return await Q(b.waitUntil,BE(t,ne,b,y))}let f={[_a]:()=>({
context:t,settingsFor:i,keysFor:l}),request(p,h,y){return typeof h=="function"?m(p,void 0,h,y):m(p,h,y)},async acquire(p,h,y){
Zd("acquire",h,y);let g=a(h);return await Q(g.waitUntil,em(t,d(p,g),g))},async tryAcquire(p,h,y){Zd("tryAcquire",h,y),jE(
h);let g={...a(h),ifAvailable:!0};return await Q(g.waitUntil,em(t,d(p,g),g))},query:(async p=>{let h=c();return Array.isArray(
p)?Gt(u(p).map(y=>ds(t,h,y))):ds(t,h,l(p))}),async*list(){yield*ud(t,c(),n)},restore(p,h){let y=Object(p),g=i(ed(y,h,e),
zd),b=[d(y.names??y.name,g)].flat(),O=nd(y,b.map(ne=>({keys:ne,settings:g})));for(let{claim:ne}of O)td(ne.token,h?.owner);
return Bt(GE(t,g,O))},async forceRelease(p,h,y){let g=cd(p,h,y),b=c(),O=Array.isArray(p)?u([...new Set(p)]):[l(p)];return(await Gt(
O.map(re=>ld(t,b,re,g)))).includes(!0)},wrap(p,h){typeof p!="function"&&Be("The first argument of wrap()",p,"a function");
let{name:y,...g}=h??{};qr(h);let b=i(g,tc);return typeof y!="function"&&d(y,b),dd(p,async function(...O){let ne=typeof y==
"function"?y(...O):y;return m(ne,g,re=>{if(re)return Reflect.apply(p,this,O)})})},withOptions:p=>rm(t,$n(e,p)),async close(p){
let h=od(p);if(t.closing)return t.closing;let y=()=>{};return t.closing=new Promise(g=>{y=g}),y(sd(t,h,s.commandTimeout)),
t.closing},...es(()=>f.close())};return f}function x(t,e){return new E(t,{hint:e,definitive:!0})}function Z(t,e){return new E(t,{hint:e,kind:"permanent"})}var Gn={
pattern:/spend(ing)? (cap|limit)/i,hint:"Raise the spending cap of this account"},Kn="Use a shorter lock name or a small\
er result";function om(t){let{call:e,isOpen:n,createScript:r}=Object(t);return typeof e=="function"?'For an ioredis client, use ior\
edis() from "holdfast/ioredis".':typeof n=="boolean"?'For a node-redis client, use nodeRedis() from "holdfast/node-redis\
".':typeof r=="function"?'For an @upstash/redis client, use upstash() from "holdfast/upstash".':'Create the client first\
, and pass it instead of its URL or options. If it is a mock, use memory() from "holdfast/memory".'}var sm='the client h\
as a keyPrefix. Use a client without one and pass "prefix" to createLocks. Every key then contains that prefix, but not \
always at its start.';function Kr(){return x("the client is not connected","Call connect(), or create a new client if th\
is one was closed")}function im(){return x("the cluster is not connected yet","Await connect() or wait for the ready eve\
nt")}function nc(t){let{message:e}=Object(t);return/the client is closed/i.test(e)?Kr():/in subscriber mode|SUBSCRIBE .* allowed in this context/.
test(e)?x("the client is in subscriber mode","Use a separate client for pub/sub"):t}function am(t){let{message:e}=Object(
t);return/^(MOVED|ASK) /.test(e)?new E(`too many redirections: ${e}`,{hint:"Try again later"}):t}var cm={value:()=>"?"};function lm(t){return{...t,eval:(e,n,r,o)=>t.eval(e,n,KE(e,r)?QE(r):r,o)}}function KE(t,e){return(t===
jn||t.startsWith(Xe))&&!yd(e.at(-1)??"")}function QE(t){let e=Buffer.from(t.at(-1)??"");return Object.defineProperties(e,
{toString:cm,toJSON:cm}),[...t.slice(0,-1),e]}function Me(t){return t.options??{}}function ze(t){return"nodes"in t}function um(t){return ze(t)?t.nodes("master"):[t]}function dm(t){
return ze(t)?!1:Me(t).autoResendUnfulfilledCommands!==!1}var Oe=5e3;function $(t,e=Oe){let n,r=new Promise((o,s)=>{let i=()=>s(new Error(`no response within ${e} ms`));n=Et(setTimeout(
()=>{n=Et(setTimeout(i))},e))});return Promise.race([t,r]).finally(()=>clearTimeout(n))}async function Qr(t,e){let n=new AbortController,
r=setTimeout(()=>n.abort(),Math.min(t,2**31-1));try{return await e(n.signal)}catch(o){throw n.signal.aborted?rc(t):o}finally{
clearTimeout(r)}}function rc(t){return new E(`no response within ${t} ms`,{kind:"unanswered"})}function Et(t){return t.unref?.(),
t}var VE=["WebSocketPair","EdgeRuntime","document"];function Ds(){return!VE.some(t=>t in globalThis)}function bt(){return YE().
catch(()=>new Promise(t=>setTimeout(t)))}function YE(){return new Promise(t=>{let{port1:e,port2:n}=new MessageChannel;e.
addEventListener("message",()=>{e.close(),n.close(),t()}),e.start(),n.postMessage(void 0)})}function Ms(t){let e=0,n,r=()=>{e=0,n?.uncork(),n=void 0};return()=>{e++,e===1&&Promise.resolve().then(r),e===2&&(n=t.stream,
n?.cork())}}var XE={lazyConnect:!0,retryStrategy:null,reconnectOnError:null,autoResubscribe:!1,enableOfflineQueue:!0,enableReadyCheck:!1,
enableAutoPipelining:!1,commandTimeout:void 0,socketTimeout:void 0,readOnly:!1,keyPrefix:"",himportFieldsets:void 0,disableClientInfo:!0,
maintNotifications:"disabled",failoverDetector:!1},zE={connectTimeout:1e3,sentinelCommandTimeout:1e3,sentinelRetryStrategy:null},
JE=2500;function oc(t,{onMessage:e,onEnded:n},r){let o=t.duplicate({...XE,...r}),s=()=>o.stream?.unref?.();o.on("connect",
s),o.on("error",n),o.on("end",()=>n(new Error("the connection was closed"))),e&&o.on("message",e);function i(){o.status!==
"end"&&o.disconnect()}let a=o.connect();return setTimeout(s),{connection:()=>o,opened:a,close:i}}function ZE(t,e){let n=t.
connector?.sentinelIterator?.sentinels??t.options?.sentinels,r=!1,o=!1,s;function i(u){s??=u,r&&e.onEnded(u)}let a=oc(t,
{...e,onEnded:i},{...zE,sentinels:n});async function c(){try{if(await $(a.opened,JE),s)throw s;r=!0}catch(u){a.close();let d=!o&&
eb(t);if(!d)throw s??u;a=oc(t,e,d),await a.opened}}function l(){o=!0,a.close()}return{connection:()=>a.connection(),opened:c(),
close:l}}function eb({status:t,stream:e,options:n}){return t!=="ready"?void 0:{sentinels:null,host:e._host??e.remoteAddress,
port:e.remotePort,tls:e.encrypted?n?.tls:void 0}}function mm(t,e){let n=t;return n.options?.sentinels?ZE(n,e):oc(n,e)}function fm(t,e){
let n=t[Math.floor(Math.random()*t.length)];if(!n)throw new Error("the cluster client has not discovered any nodes yet");
let{connection:r,opened:o,close:s}=mm(n,e);return{opened:o,subscribe:i=>r().subscribe(i),unsubscribe:i=>r().unsubscribe(
i),close:s}}function pm(t,e){let{connection:n,opened:r,close:o}=mm(t,{onEnded:e}),s;function i(a){return s??=Ms(n()),s(),
n().call(...a)}return{opened:r,send:i,close:o}}var Qn="return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0";var tb=/^(ECONNRESET|EPIPE|UND_ERR_SOCKET|ConnectionClosed|ERR_(REDIS|POSTGRES)_CONNECTION_CLOSED|CONNECTION_CLOSED|PROTOCOL_CONNECTION_LOST|57P0[15]|ER_(CLIENT_INTERACTION_TIMEOUT|SERVER_SHUTDOWN))$/,
nb=[/^(Connection is closed|Socket closed unexpectedly|Disconnects client|Connection terminated unexpectedly)/,/^(connection \S+ to \S+ closed$|(Connection pool .* was cleared .*)?(read|write) E(CONNRESET|PIPE))/,
/^Received connection error `(Connection reset|Broken pipe|unexpected end of file|.*Fatal(Send|Receive)Error)/i,/^(D1_ERROR: )?(D1 DB reset because|Internal error .*D1 DB storage caused object to be reset|Cannot resolve D1 DB)/,
/^(D1_ERROR: )?Replica disconnected from primary/,/^(Connection reset by peer|Broken pipe) \(os error/],rb=/^(Network connection lost|fetch failed)/,
ob=[91,134,189,10107,11600,11602,13435,13436];function ue(t,e=3){let{name:n,code:r,errno:o,message:s,sourceError:i,cause:a=i}=Object(
t);return[r,o].some(c=>typeof c=="string"&&tb.test(c))?!0:n==="MongoServerError"||n==="MongoWriteConcernError"?ob.includes(
r):s==="client_idle_timeout"?!0:typeof s!="string"||/time(d )?out/i.test(s)?!1:n==="TypeError"?!Tn(t):nb.some(c=>c.test(
s))?!0:a?e>0&&ue(a,e-1):rb.test(s)}var kt=class{#e;#t=new Map;begin(e){let n=this.#n(e)??this.#r(e);return n.count++,n}end(e){e.isOvertaken||(e.count--,e.count===
0&&this.#o(e))}onRelease(e){let n=this.#n(e);n&&(n.isOvertaken=!0,this.#o(n))}#n(e){return this.#e?.token===e?this.#e:this.#t.
size>0?this.#t.get(e):void 0}#r(e){let n={token:e,count:0,isOvertaken:!1};return this.#e?this.#t.set(e,n):this.#e=n,n}#o(e){
this.#e===e?this.#e=void 0:this.#t.delete(e.token)}},sb=[Qn,Ye,Wr,Os,Ts,jn];function hm(t){return sb.includes(t)||t.startsWith(
Xe)}function Je(){return new E("the request was not sent because its lock was released",{kind:"overtaken",definitive:!0,
retryAfter:1})}function ic(t,e){return!e?.isOvertaken||!ue(t)?t:new E("the request was not resent because its lock was r\
eleased",{kind:"overtaken"})}function ym(t){if(!Array.isArray(t))return!1;let[e,n]=t;return Number(n)>=0&&(e==="gone"||e==="unrecorded")}var wm=Symbol.for("holdfast.refusedSelect"),Em=Symbol.for("holdfast.deniedSelect"),bm="Check the database number and tha\
t this user has +select, and then reconnect the client",uc=Symbol.for("holdfast.timedOutSelect");function km(t){let e=Object.
getPrototypeOf(t);if(!e?.select||Object.hasOwn(t,"select")||ze(t))return;let n=t.prevCondition??t.condition;function r(...o){
let s=this.status==="connect",i=o[0]===n?.select&&o[0]!==this.condition?.select;s||(n=this.condition);let a=e.select.apply(
this,o);return o.length>1?a:s||i?Rm(this,a,o[0]):a}Reflect.defineProperty(t,"select",{value:r,configurable:!0,writable:!0})}
function Rm(t,e,n){let{stream:r}=t,o=e.catch(s=>{if(/^(BUSY|LOADING)/.test(s.message))ib(t,s);else if(/^Command timed out/.
test(s.message))ab(t,r,n);else throw s.name==="ReplyError"&&(t.stream[Em]=s.message),s;throw o.catch(()=>{}),s});return o}
function ib(t,e){t.stream[wm]=e.message,t.disconnect(!0)}function ab(t,e,n){e[uc]=Symbol(),t.stream===e&&e.writable?lc(t):
n!==(Me(t).db??0)&&cb(t)}function cb(t){t.status==="ready"&&t.stream.writable?lc(t):t.once("ready",()=>lc(t))}function lc(t){
t.stream[uc]=Symbol();let e=t.condition?.select,n=Object.getPrototypeOf(t).select.call(t,e);Rm(t,n,e).catch(()=>{})}function ac(t){
let e=t?.[uc];return typeof e=="symbol"?e:void 0}function dc(t){let e=t.stream?.[wm];return typeof e=="string"?e:void 0}
function Sm(t){let e=t.stream?.[Em];return typeof e=="string"?`the client could not select its database: ${e}`:void 0}function mc(t,e){
let{kind:n}=e,r=n==="request"&&t.status==="ready"&&Sm(t);return r?Promise.reject(x(r,bm)):Om(t)?cc(t,e):lb(t)?n!=="relea\
se"?cc(t,e):gm(t,e).then(o=>ym(o)?cc(t,e):o):gm(t,e)}function gm(t,e){let n=t.call(...e.words);return t.condition?.select||
Me(t).db?Tm(t,n,()=>fc(t,e)):n}async function Tm(t,e,n){let{stream:r}=t,o=ac(r),s=await e;if(dc(t))throw new Error("Redi\
s was too busy to select the client's database");let i=Sm(t);if(i)throw Z(i,bm);return[ac(r),ac(t.stream)].some(c=>c&&c!==
o)?n():s}function fc(t,e){if(e.requests?.isOvertaken)return Promise.reject(Je());let n=t.call(...e.words);return Tm(t,n,
()=>fc(t,e))}function Om({condition:t,prevCondition:e}){return typeof e?.select=="number"&&e.select!==t?.select}function lb(t){
return t.options?.enableAutoPipelining?Om({prevCondition:t.prevCondition,condition:{select:Me(t).db}}):!1}async function cc(t,e){
return await t.call("eval","return 1","0"),fc(t,e)}function Vn({sendCommand:t,sendScript:e},n=new kt){return{async set(r,o,{px:s},i){let a=["SET",r,o,"NX","PX",`${s}`],c=n.
begin(o);try{return await t({kind:"request",key:r,timeout:i,requests:c,words:a})}finally{n.end(c)}},async eval(r,o,s,i){
let a=s[0]??"",c=hm(r)?"release":"request",l;c==="release"?n.onRelease(a):l=n.begin(a);try{return await e({kind:c,key:o[0],
timeout:i,requests:l,script:r,source:r,keys:o,args:s})}finally{l&&n.end(l)}}}}function Ze(t,e){let{kind:n,key:r,timeout:o,
requests:s,source:i,keys:a,args:c}=t,l=[e?"EVALSHA":"EVAL",e??i,`${a.length}`,...a,...c];return{kind:n,key:r,timeout:o,requests:s,
words:l}}var qs=new Map,Fs=t=>qs.get(t);function $s(t){qs.has(t)||(qs.set(t,void 0),ub(t).then(e=>qs.set(t,e),()=>{}))}async function ub(t){
let e=await crypto.subtle.digest("SHA-1",new TextEncoder().encode(t));return Array.from(new Uint8Array(e),n=>n.toString(
16).padStart(2,"0")).join("")}function Us(t){return/^(ERR )?NOSCRIPT/.test(Object(t).message)}var xm=new WeakMap;function pc(t,e){return hc(Vr(t,e))}function hc(t){return{...Vn(t),getMany:(e,n)=>Promise.all(e.map(r=>t.
sendCommand({kind:"read",key:r,timeout:n,words:["GET",r]})))}}function Vr(t,e){let n=xm.get(t)??new Set;xm.set(t,n);function r(o){
n.has(o)&&$s(o),n.add(o)}return{async sendCommand(o){try{return await e(o)}catch(s){throw ic(nc(s),o.requests)}},async sendScript(o){
let{source:s,requests:i}=o;try{let a=n.has(s)&&Fs(s);try{if(a)return await e(Ze(o,a))}catch(c){if(!Us(c))throw c;n.delete(
s)}if(i?.isOvertaken)throw Je();return r(s),await e(Ze(o))}catch(a){throw ic(nc(a),i)}}}}function Am(t){return t.length?
t:[pc({},()=>Promise.reject(im()))]}var db=1e3,Cm=new WeakMap,Ws=class t{#e;#t=new Set;#n;#r;#o;#s;#i=0;static of(e,n){let r=Cm.get(e)??new t(n);return Cm.set(
e,r),r}constructor(e){this.#e=e}transport(e){let n=Vr(this,r=>this.#c(e,r));return hc({sendCommand:n.sendCommand,sendScript:r=>this.#a(
r)?(this.#i++,e(Ze(r))):n.sendScript(r)})}explainTimeoutsOf(e){Object.defineProperty(e,"advice",{configurable:!0,get:()=>this.#o&&
this.#e.isConnecting()?mb(this.#o):void 0,set(n){Object.defineProperty(this,"advice",{value:n,configurable:!0,enumerable:!0,
writable:!0})}})}#a({kind:e}){return this.#e.isConnecting()&&e==="release"&&this.#i<db}#c(e,n){if(!this.#e.isConnecting())
return this.#i=0,this.#s?this.#u(e(n)):e(n);let{requests:r,timeout:o=Oe}=n,s=Math.min(o,this.#e.commandTimeout||1/0);return new Promise(
(i,a)=>{let l=Et(setTimeout(()=>this.#f(u).reject(this.#l()),s)),u={requests:r,send:()=>e(n),resolve:i,reject:a,timer:l};
this.#t.add(u),this.#n?this.#d():this.#p()})}#l(){return this.#o?Hs(this.#o):this.#s?Hs(this.#s,fe(this.#s).hint):Hs(void 0)}#u(e){
return e.then(()=>{this.#s=void 0},n=>{I(n).includes("READONLY")&&(this.#s=n)}),e}#d(){this.#r??=this.#e.watch(this.#p,this.#g)}#m(){
this.#r?.(),this.#r=void 0}#f(e){return this.#t.delete(e),clearTimeout(e.timer),e}#p=()=>{this.#m(),this.#n=void 0;for(let e of this.#t){
if(e.requests?.isOvertaken){this.#f(e).reject(Je());continue}let n=this.#h(e);if(this.#u(n).then(e.resolve,e.reject),this.#e.
isConnecting()){this.#w(e,n);return}}this.#o=void 0};async#h(e){return this.#f(e),e.send()}async#w(e,n){this.#n=e,this.#d();
let r=()=>this.#n===e;await n.catch(o=>{r()&&this.#g(o)}),r()&&this.#p()}#g=e=>{this.#o=e??this.#o,this.#e.failsWholeQueue?.(
e)&&this.#y(Hs(e));let{kind:n,retryable:r,text:o,hint:s}=fe(e);if(r&&n!=="configuration")return;let i=r?e:Z(o,s);this.#n?.
reject(i),this.#y(i),this.#m()};#y(e){for(let n of this.#t)this.#f(n).reject(e)}};function mb(t){return`The client is no\
t connected: ${pn(I(t))}. ${Cn}`}function Hs(t,e=Cn){let n=`the client is not connected${t?`: ${I(t)}`:""}`;return new E(
n,{definitive:!0,retryAfter:1,hint:e})}var vm=500,_m=["PUBLISH","holdfast:replicas",""],Lm="a proxy sends WAIT over a different connection than the write, so i\
t confirms nothing",js='Connect directly to a single primary or through Sentinel, or remove "replicas"',Pm='Check that a\
ll replicas are connected and keeping up, including the old primary after a failover. Keep "replicas" at your number of \
replicas, because a lower one can admit a second holder';function yc(t){return Array.isArray(t)?Object.fromEntries(t.flatMap(
(e,n)=>n%2?[]:[[e,t[n+1]]])):Object(t)}async function Im(t){try{let[e,n]=await Promise.all([t(["HELLO"]),t(["HELLO"])]),
{id:r,mode:o,role:s}=yc(e);if(o!=="standalone")throw x(`"replicas" does not support a server in ${o} mode`,js);if(r===void 0||
r!==yc(n).id)throw x(Lm,js);if(s!=="master")throw new Error("READONLY this server is a replica");return await Promise.all(
[t(_m),t(["WAIT","0","1"])]),r}catch(e){let{message:n}=Object(e);throw/^(NOPERM|ERR (?!max |.*(replica|slave) instance))/.
test(n)?x(`"replicas" needs HELLO, PUBLISH and WAIT, but the server responded: ${n}`,`Grant this user +wait +publish &ho\
ldfast:*. ${js}`):e}}async function Bs(t,e,n){let r=[t(_m),t(["WAIT",`${n}`,`${vm}`]),t(["HELLO"])],[,o,s]=await Promise.
all(r).catch(i=>Promise.reject(Gs(i)));if(yc(s).id!==e)throw Z(Lm,js);return Number(o)}function Gs(t){return new E("the \
replicas could not confirm the request",{cause:t,hint:Pm})}function Nm(t,e,n=Pm){let r=`only ${t} of ${e} required repli\
cas confirmed the request within ${vm} ms`;return new E(r,{hint:n})}var gc="holdfast.replicas",fb=`A replica is not connected, or was counted twice when it reconnected. Restore it, or if i\
t is gone for good or all your replicas are online, run DEL ${gc} on the current primary`,pb="A replica is loading its d\
ata, lagging or unreachable, or is listed twice because it reconnected. Run holdfast doctor",Dm='set "replicas" to your \
number of replicas',hb=`local info = redis.call('INFO', 'replication')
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
return { math.max(most, listed), id, connected }`;var yb=/NOPERM|ACL failure|user executing the script/i,gb=/unknown .*command|not allowed from script|INFO does not list/i;
async function wb(t){let e=await t(["EVAL",hb,"1",gc]).catch(i=>{let{message:a}=Object(i),c=`could not count the replica\
s: ${a}`;throw yb.test(a)?Z(c,`Grant this user +info ~${gc}, or ${Dm}`):gb.test(a)?Z(c,`This server cannot support "all"\
, so ${Dm}`):Gs(i)}),[n,r,o]=e,s=Number(n);return{requiredForAll:s,replicationId:`${r}`,hint:Number(o)<s?fb:pb}}async function Mm(t,e,n){
let r=u=>Promise.all([wb(t),Bs(t,e,u)]),[{requiredForAll:o,replicationId:s,hint:i},a]=await r(n);if(o<=Math.max(n,a))return{
confirmed:a,requiredForAll:o,hint:i};let[c,l]=await r(o);if(c.replicationId!==s)throw Gs(new Error("the server changed i\
ts role"));return{confirmed:l,requiredForAll:o,hint:c.hint}}async function qm(t){let e=await t.send(["CLIENT","INFO"]).catch($m),n=/ db=(\d+)/.exec(`${e}`)?.[1],r=Number(t.configuredDatabase??
0),o=Number(n??t.getRecordedDatabase?.()??r);return{index:o,isConfigured:o===r,isConfirmed:n!==void 0}}async function Fm(t,e){
if(e.isConfigured)return;let n=t(["SELECT",`${e.index}`]);await(e.isConfirmed?n:n.catch($m))}function $m(t){if(!/^(ERR|NOPERM)/.
test(Object(t).message))throw t}var Eb=3e4,Ks=class{#e;#t=[];#n=!1;#r;#o;#s;#i=0;#a;constructor(e){this.#e=e}send(e,n,r=()=>n!==0){return new Promise((o,s)=>{
this.#t.push({args:e,replicas:n,needsConfirmation:r,resolve:o,reject:s}),this.#n||this.#c()})}async#c(){for(this.#n=!0,clearTimeout(
this.#a);this.#t.length;){let e=this.#t.splice(0);try{if(this.#e.isClosed())throw Kr();await $(this.#l(this.#r??await this.#d(),
e))||this.#m()}catch(n){this.#m();for(let{reject:r}of e)r(n)}}this.#n=!1,this.#r&&(this.#a=Et(setTimeout(this.#m,Eb)))}async#l(e,n){
let r=n.map(({args:c})=>e.send(c)),o=this.#u(e.send,n),s=!1,i=n.map(async({replicas:c,needsConfirmation:l,resolve:u,reject:d},m)=>{
try{let f=await r[m];l(f)&&bb(c,await o),u(f)}catch(f){s||=/^READONLY/.test(Object(f).message),d(f)}}),[a]=await Promise.
all([o.catch(()=>{}),...i]);return!s&&!!a&&a.confirmed>=Um(n,a.requiredForAll)}async#u(e,n){let r=Um(n,this.#i);if(!n.some(
({replicas:s})=>s==="all"))return{confirmed:r&&await Bs(e,this.#o,r),requiredForAll:0};let o=await Mm(e,this.#o,r);return this.#i=
o.requiredForAll,o}async#d(){let e,n=this.#e.connect(r=>{e??=r,this.#r===n&&this.#m()});return this.#r=n,this.#e.client.
on?.("end",this.#m),await $(n.opened).catch(r=>Promise.reject(e??r)),this.#s??=await $(qm(this.#e)),await $(Fm(n.send,this.#s)),
this.#o=await $(Im(n.send)),n}#m=()=>{let e=this.#r;this.#r=void 0,this.#i=0,clearTimeout(this.#a),this.#e.client.off?.(
"end",this.#m),e?.close()}};function Um(t,e){return t.reduce((n,{replicas:r})=>Math.max(n,r==="all"?e:r),0)}function bb(t,{
confirmed:e,requiredForAll:n,hint:r}){let o=t==="all"?n:t;if(!(e>=o))throw Nm(e,o,t==="all"?r:void 0)}var Hm=new WeakMap,kb={release:"never","shared-release":"never","queue-release":"if-granted","result-release":"always","\
result-queue-release":"always","flight-store":"always","quorum-release":"always","quorum-query":"always",query:"read","s\
hared-query":"read",scan:"read"};function Wm(t,e,{isSupported:n,advice:r}){if(e!=="all"&&(!Number.isSafeInteger(e)||e<0))
throw new TypeError(`${t}(): "replicas" must be a whole number (your number of replicas) or "all".`);if(e&&!n)throw new TypeError(
`${t}(): "replicas" needs a dedicated connection to a single primary. ${r}.`)}function jm(t,e,n){let r=Hm.get(n.client)??
new Ks(n);Hm.set(n.client,r);let o=new kt,s=(u,d)=>Vn(Vr(r,({words:m})=>r.send(m,u,d)),o),i=s(e),a=s(0),c=s(e,u=>On(Number(
u)));function l(u,d){let m=u===Qn?"never":kb[wt.get(u)];return m==="if-granted"?W("queue-release",d).nextToken?c:a:m==="\
never"?a:m==="read"?t:i}return{set:i.set,...t.getMany&&{getMany:t.getMany},eval:(u,d,m,f)=>l(u,m).eval(u,d,m,f)}}async function Bm(t,e){try{return await(t.options?.enableAutoPipelining?Rb(t,e):t.call(...e))}catch(n){throw/\bREADONLY\b/.
test(Object(n).message)&&t.refreshSlotsCache?.(),n}}async function Rb(t,e){let n=t.pipeline();n.call(...e);let r=await n.
exec(),[o,s]=r?.[0]??[new Error("the cluster did not respond")];if(o)throw am(o);return s}var Sb={GET:"get",SET:"set",EVAL:"eval",EVALSHA:"evalsha"};function Yr(t){let e=Ms(t),n=r=>{if(t.status==="end")return Promise.
reject(Kr());let o=r.words;return o[0]=Sb[o[0]]??o[0],e(),ze(t)?Bm(t,o):mc(t,r)};return wc(t).transport(n)}function Gm(t,e){
return jm(Yr(t),e,{client:t,isClosed:()=>t.status==="end",send:n=>mc(t,{kind:"read",words:n}),configuredDatabase:Me(t).db,
getRecordedDatabase:()=>t.condition?.select,connect:n=>pm(t,n)})}function wc(t){return Ws.of(t,{isConnecting:()=>!!t.status&&
t.status!=="ready"&&t.status!=="end",commandTimeout:Me(t).commandTimeout,failsWholeQueue:e=>Object(e).name==="MaxRetries\
PerRequestError",watch(e,n){let r=()=>n(dc(t)??t.stream?.errored);return t.on?.("ready",e),t.on?.("close",r),()=>{t.off?.(
"ready",e),t.off?.("close",r)}}})}function Tb(t){return"slots"in t}function Km(t){let{host:e,port:n}=Me(t);return`${e}:${n}`}function Ob(t){let e=t.status===
"ready"?t.nodes("master").map(Km):[],n=new Map(e.map(r=>[r,{address:r}]));return t.slots.forEach(([r],o)=>{n.set(r,{address:r,
slot:o})}),[...n.values()]}async function xb(t,{address:e,slot:n}){let r=i=>t.nodes("master").find(a=>Km(a)===i);r(e)||await new Promise(
i=>t.refreshSlotsCache(i));let o=n===void 0?void 0:t.slots[n]?.[0],s=r(e)??r(o);if(!s)throw new Error(`the cluster clien\
t has no connection to ${e}`);return s}function Ab(t,e){let n;return pc(t,async({words:r})=>{let o=n??await xb(t,e),s=await o.
call(...r);return n=o,s})}function Qm(t){return t.status==="end"||!Tb(t)?t.nodes("master").map(Yr):Ob(t).map(e=>Ab(t,e))}var Vm=new WeakMap;function Qs(t,e,n){let r=Vm.get(t)??Cb(e,n);return Vm.set(t,r),r}function Cb(t,{isRefusal:e,hintFor:n}){
let r=new Map,o,s,i=0,a;async function c(){s=void 0;let h=g=>l(y,g),y={subscriber:void 0,isOpen:!1,onEnded:h};o=y;try{if(y.
subscriber=t({onMessage:d,onEnded:h}),await $(y.subscriber.opened),o!==y)return;y.isOpen=!0;for(let g of r.keys())u(y,g)}catch(g){
h(g)}}function l(h,y){if(o!==h||(a=y??a,m(),!r.size))return;for(let b of r.values())e(Ec(y))&&b.confirmation.settle(y),b.
confirmation.settled&&(b.confirmation=Ym());let g=Math.min(50*2**i,2e3)*(1-Math.random()/2);i++,s=Et(setTimeout(c,g))}async function u(h,y){
let g=r.get(y);try{if(await $(h.subscriber.subscribe(y)),h!==o)return;i=0,a=void 0,g.confirmation.settle()}catch(b){h.onEnded(
b)}}function d(h,y){let{listeners:g}=r.get(h)??{};for(let b of[...g??[]])g?.has(b)&&b(y)}function m(){clearTimeout(s),s=
void 0;let{subscriber:h}=o??{};o=void 0,h?.close()}function f(h,y){r.get(h)===y&&(r.delete(h),r.size?o?.isOpen&&o.subscriber.
unsubscribe(h).catch(()=>{}):m())}function p(h){let y={listeners:new Set,confirmation:Ym()};return r.set(h,y),o?.isOpen?
u(o,h):!o&&!s&&(i=0,a=void 0,c()),y}return{async listen(h,y){let g=r.get(h)??p(h),b=re=>y(re);g.listeners.add(b);let O=()=>{
g.listeners.delete(b)&&!g.listeners.size&&f(h,g)};try{await $(g.confirmation.promise)}catch(re){O();let oe=(e(Ec(re))?[re]:
[re,a]).map(Ec).filter(Boolean).join(", ").replace(/\.$/,""),un=`${oe}: pub/sub is unavailable, so waiters fall back to \
polling`;throw new E(un,{hint:n(oe)})}let ne=o;return re=>{O(),re&&ne===o&&ne?.onEnded(void 0)}}}}function Ec(t){let{message:e,
code:n}=Object(t);return`${e||n||""}`}function Ym(){let t=()=>{},e=new Promise((r,o)=>{t=s=>s===void 0?r():o(s)});e.catch(
()=>{});let n={settled:!1,promise:e,settle(r){n.settled=!0,t(r)}};return n}var vb=[[/^(NOAUTH|WRONGPASS)/,"Pub/sub needs a new connection, but Redis no longer accepts this client's password. Recr\
eate the client with the new password"],[/^NOPERM/,"Grant this user the ACL permissions +publish +subscribe +unsubscribe\
 &holdfast:*"],[/max .*(clients|connections)/,"Close some connections or raise maxclients"],[/(unknown|unsupported) command/i,
"This server or proxy does not support SUBSCRIBE. Pass { wakeups: false } to the adapter"],[/closed/i,"If a proxy does n\
ot support SUBSCRIBE, pass { wakeups: false } to the adapter. Otherwise check maxclients"],[/$/,"Check that Redis accept\
s another connection from this host (maxclients, URL, firewall)"]];function Xm(t,e){return Qs(t,e,{isRefusal:n=>/^([A-Z]+|unsupported command) /.
test(n),hintFor:n=>vb.find(([r])=>r.test(n))?.[1]})}function Vs(t){return{...t,deleteIf:async(e,n,r)=>Number(await t.eval(Qn,[e],[n],r))}}function xe(t,e,n){let r=`Valid options: ${Object.keys(n).join(", ")}.`;if(!["object","undefined","number"].includes(typeof e))
throw new TypeError(`${t}() does not accept a ${typeof e} as its options. ${r}`);for(let[o,s]of Object.entries(e??{}))if(!(s===
void 0||Object.hasOwn(n,o)))throw new TypeError(`${t}() does not accept the option "${o}". ${r} Pass lock options such a\
s "prefix" and "ttl" to createLocks(), and a client's options to that client.`)}var zm=3,_b=32,Jm=64,bc=class{minimum;#e;#t;#n=Jm;#r=0;constructor(e){this.minimum=Math.max(zm,e??0),this.#e=e?0:_b,this.#t=
this.minimum}get resendsLeft(){return this.#t}get isServerDown(){return this.#t===0}onCommandStarted(){this.isServerDown||
this.#o(),this.#r++}onCommandsEnded(e){this.#r-=e}onResponse(){this.#s(this.minimum),this.#n=Math.min(this.#n+1,Jm)}onResend(){
this.#t--}#o(){let e=Math.min(this.#r,this.#e),n=this.minimum+this.#r+e;this.#s(Math.min(n,this.#t+zm));let r=Math.min(Math.
max(0,n-this.#t),this.#n);this.#n-=r,this.#t+=r}#s(e){this.#t=Math.max(this.#t,e)}},et=class{#e;#t;#n;constructor({connections:e,
shouldResend:n}){this.#e=!!e,this.#t=n,this.#n=new bc(e)}async send(e,n=Oe,r=1){let o=this.#n;for(let c=0;c<r;c++)o.onCommandStarted();
let s=this.#e?o.minimum:o.resendsLeft,i=performance.now()+n,a;try{for(let c=0;;c++)try{let l=await e();return o.onResponse(),
l}catch(l){if(a??=l,c>=s||!this.#r(l,i))throw a;o.onResend()}}finally{o.onCommandsEnded(r)}}#r(e,n){return this.#n.isServerDown||
performance.now()>n?!1:this.#t(e)}};function Yn(t,e){let n=new et(e),{getMany:r}=t;return{...t,...r&&{getMany:(o,s)=>n.send(
()=>r(o,s),s)},holdfastVersion:P,set:(o,s,i,a)=>n.send(()=>t.set(o,s,i,a),a),eval:(o,s,i,a)=>n.send(()=>t.eval(o,s,i,a),
a)}}function pN(t,e={}){let{wakeups:n=!0,replicas:r=0}=e;Lb(t,e),km(t);let o=r?Gm(t,r):Yr(t),s=lm(o),i=Vs(Yn(s,{connections:1,
shouldResend:ue}));return i.sharesProcess=!0,wc(t).explainTimeoutsOf(i),!r&&dm(t)&&(i.connection="single"),ze(t)&&(i.nodes=
()=>Am(Qm(t))),n&&t.duplicate&&(i.wakeups=Xm(t,a=>fm(um(t),a))),i}function Lb(t,e){if(typeof t?.call!="function")throw new TypeError(
`ioredis() expects an ioredis Redis or Cluster client. ${om(t)}`);if(xe("ioredis",e,{wakeups:!0,replicas:!0}),t.options?.
keyPrefix)throw new TypeError(`ioredis(): ${sm}`);let{replicas:n=0}=e;Wm("ioredis",n,{isSupported:!ze(t)&&!!t.duplicate,
advice:"Use a Redis client, not a Cluster"})}var hN=Object.freeze({socketTimeout:1e4,reconnectOnError:({message:t})=>t.includes(
"READONLY"),keepAlive:3e4,retryStrategy(t){return this?.protocol!==void 0&&this.maxRetriesPerRequest===20&&(this.maxRetriesPerRequest=
90),Math.min(t*50,800)+Math.random()*200},sentinelCommandTimeout:5e3});var Ys=()=>Math.random().toString(36).slice(2,10);function Xs(){return"cache"in(globalThis.Request?.prototype??{})?{cache:"\
no-store"}:{}}var Zm=()=>({"accept-language":`x-${Ys()}`}),Xr=t=>`${t} /* ${Ys()} */`;var Pb=/^http:\/\/(localhost|127\.[\d.]+|\[::1\])([:/]|$)/,Ib="local",ef='Check that "holdfast dev" is running and the U\
RL is correct';function kc(t){return Pb.test(t)}function tf({url:t,token:e}){return e?.trim()===Ib&&kc(String(t).trim())}function Vt(t){return Ta(t)||/^(Upstash|FailureError$)/.test(Object(t).name)||_r(t)?!1:fe(t).kind==="unknown"}function nf(t){
function e(n){if(!Vt(n))throw n;let{hint:r=ef,definitive:o}=ut(n);throw new E(I(n),{hint:r,definitive:o})}return{...t,set:(...n)=>t.
set(...n).catch(e),eval:(...n)=>t.eval(...n).catch(e),get pipelines(){return t.pipelines===!0}}}function zs(t){let e=new Map;return n=>{let r=e.get(n)??t(n);return e.set(n,r),r}}var rf="#!lua flags=allow-key-locking",Rc={before:`
local nonce = table.remove(ARGV) local reply = (function() `,after:`
end)()
if type(reply) ~= 'table' or reply.ok then return {nonce, 0, reply} end
if reply.err then return reply end
local response = {nonce, 1}
for index, item in ipairs(reply) do response[index + 2] = item end
return response`},of="return redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) and 1 or 0";var Nb=/shebang|unexpected symbol near '#'/i,Db=zs(t=>{let e=t.startsWith(`
`)?"":`
`;return rf+e+t});function Js(t){let e=!0;return async n=>{let{source:r,keys:o}=n;if(!(e&&o.length>0&&!r.startsWith("#!")))
return t(n);try{return await t({...n,source:Db(r)})}catch(a){if(!Nb.test(a.message))throw a}let i=await t(n);return e=!1,
i}}var Mb=zs(t=>Rc.before+t+Rc.after),qb=["sendCommand","customCommand","send"];function sf(t){let e=t;return typeof e?.set!=
"function"?!1:typeof e.eval=="function"||!("url"in e)}function af(t){Fb(t);let n=$b(Js(({source:o,keys:s,args:i})=>t.eval(
o,s,i).then(void 0,a=>Hb(a,i)))),r=Vs({set:async(o,s,{px:i})=>await n(of,[o],[s,`${i}`])===1?"OK":null,eval:n,...t.mget&&
{getMany:async o=>t.mget?.(...o)},pipelines:t.enableAutoPipelining===!0});return Yn(r,{shouldResend:Vt})}function Fb(t){
if(typeof t.eval!="function")throw new TypeError('upstash(): this client has no eval(). If it is a mock, use memory() fr\
om "holdfast/memory".');if(qb.some(e=>e in t))throw new TypeError("upstash() expects { url, token } or an @upstash/redis\
 client.")}function $b(t){return async(e,n,r)=>{let o=`nonce-${Ys()}`,s=await t({source:Mb(e),keys:n,args:[...r,o]}),[i,
a,...c]=Array.isArray(s)?s:[],l=a?c:c[0]??null;if(i===o)return l;throw new E("the client returned a response that does n\
ot belong to this command",{hint:"Upgrade @upstash/redis to 1.41.1 or later, and check that its signal has not been abor\
ted"})}}var Ub=5e4;function Hb(t,e){let{message:n}=Object(t);throw/\.map is not a function/.test(n)?new E("the response \
had an error instead of results, as it does under a rate limit",{kind:"rate-limited",hint:"Send fewer requests. To see t\
he error, use upstash({ url, token }) instead of the client"}):/^(Command failed: )?ERR max (request|response) size/.test(
n)&&e.join("").length<Ub?new E("the client sent this command in a batch that exceeded the size limit",{hint:"Give the lo\
cks their own client, or use upstash({ url, token })"}):t}function df(t){if(!t)throw new TypeError("upstash.fromEnv(): pass a Worker's env or the environment variables of the Nod\
e.js process.");return{url:cf(t,"UPSTASH_REDIS_REST_URL","KV_REST_API_URL"),token:cf(t,"UPSTASH_REDIS_REST_TOKEN","KV_RE\
ST_API_TOKEN")}}function cf(t,e,n){let r=lf(uf(t,e))||lf(uf(t,n));if(r)return r;throw new TypeError(`upstash.fromEnv(): \
neither ${e} nor ${n} is set. Set one of them. If the project has a cloudflare.config.ts, also declare it there.`)}function lf(t){
return typeof t=="string"?t.trim():t}function uf(t,e){if(Wb(t))return t.get(e);try{return t[e]}catch(n){if(e in t||/^(NotCapable|PermissionDenied)$/.
test(Object(n).name))throw n;return}}function Wb(t){try{return typeof t.get=="function"}catch{return!1}}function Zs(t){let e=fe(t);return e.refused?new A({...e,refused:!1}):t}var jb=1e3,Bb=100,Sc=class{#e=new Set;#t="untried";get support(){return this.#t}findHash(e){return this.#t!=="refused"&&
this.#e.has(e)?Fs(e):void 0}onSourceRun(e){this.#e.add(e)}forgetScripts(){this.#e.clear()}setSupport(e){this.#t!=="refus\
ed"&&(this.#t=e)}},ei=new Map;function Gb(t){let e=ei.get(t);if(e)return e;ei.size>=Bb&&ei.clear();let n=new Sc;return ei.
set(t,n),n}function mf(t,e){let n=Gb(t);return async r=>{if(Kb(r))return await e(Ze(r));let{source:o,timeout:s}=r;async function i(){
$s(o);let l=await e(Ze(r));return ff(l,r)&&n.onSourceRun(o),l}let c=(s===void 0||s>=jb)&&n.findHash(o);return await(c?Qb(
n,r,()=>e(Ze(r,c)),i):i())}}function Kb({kind:t,script:e,args:n}){return t!=="release"?!1:e!==Ye||!W("release",n).receiptMode}
async function Qb(t,e,n,r){let o=t.support,s="refused",i=!0;try{let a=await n();if(ff(a,e))return t.setSupport("working"),
a}catch(a){let c=fe(a);if(Vb(c))throw a;if(s=Yb(o,a,c)?"doubted":"refused",i=!c.refused,c.situation==="unanswered")throw t.
forgetScripts(),t.setSupport(s),a}t.forgetScripts();try{let a=await r();return t.setSupport(s),a}catch(a){throw i?Zs(a):
a}}function Vb({kind:t,situation:e}){return e==="rate-limited"||e==="overtaken"?!0:t==="capacity"||t==="control-flow"}function Yb(t,e,{
retryable:n}){return t==="doubted"?!1:Us(e)?!0:t==="working"&&n}function ff(t,{script:e}){return e===xs||e===ve?xa(t):typeof t==
"number"?On(t):su(t)}var Xb=128,zb=8,Tc=16e3,Jb=3,Zb=[403,404,405],ek=/^ERR This database has /,tk=[400,413];function xc(){return Object(globalThis.
fetch).__nextPatched?!1:!Reflect.get(globalThis,Symbol.for("next-patch"))}function nk(){return Ds()&&("process"in globalThis||
"Deno"in globalThis)}function hf(t){let e=[],n=new et({shouldResend:Vt}),r=0,o=!1;function s(){for(let l of rk(e.splice(
0)))i(l)}async function i(l){let[u]=l;r++,l.length>1?await new Oc(t,l).send(n):await yf(t,u).then(u.resolve,u.reject),r--}
function a(){r>0&&nk()?c():Promise.resolve().then(s)}async function c(){o||(o=!0,await bt(),o=!1,s())}return l=>{let{words:u,
timeout:d,requests:m}=l;if(m?.isOvertaken)return Promise.reject(Je());let f=t.chooseLimit(d);return xc()?Qr(f,h=>new Promise(
(y,g)=>{e.push({...l,limit:f,signal:h,resolve:y,reject:g}),a()})):Qr(f,h=>t.sendCommand(u,h))}}function rk(t){let e=[],n=t.
filter(r=>!pf(r));for(;n.length>0;)e.push(n.splice(0,Xb));return[...e,...t.filter(pf).map(r=>[r])]}function pf({words:t}){
let e=t.at(-1)??"";return e.length>Tc?!0:e.length*Jb<=Tc?!1:new TextEncoder().encode(e).length>Tc}function yf(t,{words:e,
signal:n}){return t.sendCommand(e,n)}var Oc=class{#e;#t;#n=new AbortController;#r=!1;constructor(e,n){this.#e=e,this.#t=
new Set(n);for(let r of n)r.signal.aborted?this.#o(r):r.signal.addEventListener("abort",()=>this.#o(r))}async send(e){try{
await e.send(()=>this.#s(),void 0,Math.min(this.#t.size,zb))}catch(n){for(let r of this.#t)r.reject(n)}}#o({limit:e}){for(let n of this.#t)
n.limit>e+Mn(e)||(n.reject(rc(n.limit)),this.#t.delete(n));this.#t.size===0&&this.#n.abort()}async#s(){let e=[...this.#t];
if(e.length===0)return;let n=e.map(({words:i})=>i),r=await this.#e.postPipeline(n,this.#n.signal).catch(i=>{throw this.#r=
!0,this.#c(),i}),{status:o,body:s}=r;ek.test(Object(s).error)?this.#i(e,r):tk.includes(o)?(this.#r=!0,this.#a()):Zb.includes(
o)?this.#a():this.#i(e,r)}#i(e,n){let{status:r,body:o}=n;if(!(r===200&&Array.isArray(o)&&o.length===e.length)){let i=this.#e.
responseError(n);for(let a of e)this.#l(a,i);return}for(let[i,a]of e.entries()){let{result:c,error:l}=Object(o[i]);c!==void 0?
a.resolve(c):this.#l(a,this.#e.responseError({status:l?400:r,body:o[i]}))}}#a(){this.#c();for(let e of this.#t)yf(this.#e,
e).then(e.resolve,n=>this.#l(e,n))}#c(){for(let e of this.#t)e.requests?.isOvertaken&&(this.#l(e,Je()),this.#t.delete(e))}#l(e,n){
let r=e.kind==="release";e.reject(this.#r&&!r?Zs(n):n)}};var ok=/^https?:\/\/[^\s@]+$/,sk=/^[!#-&(-~]+$/;function gf(t){Xn(t,"pass { url, token } or an @upstash/redis client");let{
allowHttp:e,timeout:n=1}=t,r=String(t.url).trim(),o=typeof t.token=="string"?t.token.trim():"";for(let i of["url","token"]){
let a=t[i];Xn(!a?.get,`"${i}" is a Secrets Store binding. Pass its value: await binding.get()`)}Xn(ok.test(r),'"url" mus\
t be an https URL. Use UPSTASH_REDIS_REST_URL, or KV_REST_API_URL on Vercel');let s=r.startsWith("https")||e||kc(r);return Xn(
s,'http: would expose the token. Use https: or set "allowHttp"'),Xn(sk.test(o),'"token" is empty or contains quotes or s\
paces. Use UPSTASH_REDIS_REST_TOKEN, or KV_REST_API_TOKEN on Vercel'),Xn(n>=1,'"timeout" must be at least 1 (in millisec\
onds)'),{url:r,token:o}}function Xn(t,e){if(!t)throw new TypeError(`upstash(): ${e}.`)}var ik=12;function Ef(t,e){if(e==="")return t;let n=[e,encodeURIComponent(e)].map(s=>s.replace(/\W/g,"\\$&")).join("|");
if(e.length>=ik)return t.replace(new RegExp(n,"g"),"<secret>");let r=new RegExp(`(?<![A-Za-z])(?:${n})(?![A-Za-z])`,"g"),
o=t.replace(r,"<secret>");if(wf(t,o))return o;for(let{index:s}of t.matchAll(r)){let i=t.replace(r,(a,c)=>c===s?a:"<secre\
t>");if(wf(t,i))return i}return o}function wf(t,e){let n=fe(t),r=fe(e);return n.hint===r.hint&&n.situation===r.situation}var ak=408,ti=class{#e;#t;#n;#r;constructor(e){let{url:n,token:r}=gf(e);this.#e=n,this.#t=n.replace(/\/?(?=[?#]|$)/,"/pi\
peline"),this.#n=r,this.#r=e}get databaseId(){return`${this.#e} ${this.#n}`}chooseLimit(e){return this.#r.timeout??Math.
max(Oe,Math.round(e??0))}async sendCommand(e,n){return this.readResult(await this.#o(this.#e,e,n))}postPipeline(e,n){return this.#o(
this.#t,e,n)}readResult(e){let{result:n}=Object(e.body);if(e.status===200&&n!==void 0)return n;throw this.responseError(
e)}responseError({status:e,body:n}){let{error:r}=Object(n),o=Ef(`${r??"the response is not from Upstash"}`,this.#n),s=e===
400&&r?o:`HTTP ${e}: ${o}`,i=e>400&&e<500&&e!==ak;return new E(s,{definitive:!!r&&i})}async#o(e,n,r){let s=await(this.#r.
fetch??fetch)(e,{method:"POST",headers:{authorization:`Bearer ${this.#n}`,"content-type":"application/json",...Zm()},body:JSON.
stringify(n),redirect:"manual",signal:r,...Xs()});return{status:s.status,body:ck(await s.text())}}};function ck(t){try{return JSON.
parse(t)}catch{return}}function Ac(t){let e=new ti(t),n=hf(e),r=Js(mf(e.databaseId,n)),o=new et({shouldResend:Vt}),s={sendCommand:c=>o.send(()=>n(
c),c.timeout),sendScript:c=>o.send(()=>r(c),c.timeout)},i=new kt,a={...Vn(s,i),deleteIf:lk(n,i),getMany:(c,l)=>s.sendCommand(
{kind:"read",timeout:l,words:["MGET",...c]}),get pipelines(){return xc()},holdfastVersion:P};return t.subscribe&&t.wakeups!==
!1&&(a.wakeups=t.subscribe(t)),tf(t)?nf(a):a}function lk(t,e){let n=!0;return async(r,o,s)=>{if(e.onRelease(o),!n)return 0;
try{return await t({kind:"release",key:r,timeout:s,words:["DELEX",r,"IFEQ",o]})}catch(i){throw/unknown command|not available/i.
test(i.message)&&(n=!1),i}}}var L0=Object.assign(uk,{fromEnv:dk}),bf={fetch:!0,timeout:!0,allowHttp:!0,subscribe:!0,wakeups:!0};function uk(t,e){if(sf(
t))return Cc("upstash",e,{wakeups:!0}),af(t);if(e!==void 0&&typeof e!="number")throw new TypeError("upstash() takes its \
options in the same object as the URL and token.");let n=Ac(t);return Cc("upstash",t,{url:!0,token:!0,...bf}),n}function dk(t,e){
let n=df(t);return Cc("upstash.fromEnv",e,bf),Ac({...e,...n})}function Cc(t,e,n){let{replicas:r,wakeups:o,subscribe:s}=e??
{};if(r)throw new TypeError('upstash(): "replicas" is not supported. Use ioredis() or nodeRedis(), which can send WAIT s\
afely.');if(xe(t,e,n),o&&!s)throw new TypeError('upstash(): "wakeups" needs a URL, a token and "subscribe". Pass those, \
or let waiters poll.')}var kf=([t,e],[n,r])=>e-r||(t<n?-1:t>n?1:0),Rt=class{#e;#t;constructor(e="[]"){this.#e=JSON.parse(e).sort(kf),this.#t=new Map(
this.#e)}get size(){return this.#e.length}score(e){return this.#t.get(e)}rank(e){let n=this.score(e);return n===void 0?-1:
this.#n(r=>kf(r,[e,n])<0)}at(e){return this.#e.at(e)}slice(e){return this.#e.slice(e)}countUpTo(e){return this.#n(([,n])=>n<=
e)}set(e,n){this.delete(e),this.#t.set(e,n),this.#e.splice(this.rank(e),0,[e,n])}delete(e){let n=this.rank(e);return n>=
0&&this.#e.splice(n,1),this.#t.delete(e)}deleteRange(e,n){let r=this.#n(([,s])=>s<e),o=this.#e.splice(r,this.countUpTo(n)-
r);for(let[s]of o)this.#t.delete(s);return o.length}toJSON(){return this.#e}#n(e){let[n,r]=[0,this.size];for(;n<r;){let o=n+
r>>>1;e(this.#e[o])?n=o+1:r=o}return n}},mk=/\[("[^"\\]*(?:\\.[^"\\]*)*")/g;function*Rf(t="[]"){for(let[,e=""]of t.matchAll(
mk))yield JSON.parse(e)}var St=(t,e)=>t.getSorted?.(e)??new Rt(t.get(e));function ni(t,e,n,r){n.size?t.setSorted?t.setSorted(e,n,r):t.set(e,JSON.
stringify(n),r):t.delete(e)}function ri(t,e){let n=Math.floor(t)*1e3;return e>=n&&e<n+999?e+1:n}function k(t,e=-1,n="",r=""){return[t,e,n,`=${F(r)??""}`]}function zn([t,e,n,r],o){return[t,e,n,r,o]}function Jn(t,e,n,r){if(!r||!n)return{write(){},freeLock:()=>t.delete(e),exists:()=>!1,reach:()=>-1};let o={data:t,lock:e,
key:n,mode:r};return t.receiptLists?pk(o,t.receiptLists):fk(o)}function fk({data:t,lock:e,key:n,mode:r}){let o=!1,s=()=>{
o=!0,t.set(n,"1",J)};return{write:s,freeLock(){r==="rename"&&!o?t.set(n,t.get(e),t.pttl(e)):s(),t.delete(e)},exists:()=>t.
get(n)!==void 0,reach:()=>J}}function pk({data:t,lock:e,key:n},r){let o=as(n,e),s=()=>Math.floor(t.time()/1e3),i=()=>yk(
r.get(e),o),a=()=>{i()||r.set(e,hk(r.get(e),o,s()))};return{write:a,freeLock(){a(),t.delete(e)},exists:i,reach:()=>gk(r.
get(e),r.keptSince?.(e)??0,s())}}function hk(t,e,n){let r=`${n}`.padStart(Tr-Mt,"0");return(e+r+t).slice(0,Or)}function yk(t,e){
for(let n=0;n<t.length;n+=Tr)if(t.startsWith(e,n))return!0;return!1}function gk(t,e,n){let o=t.length>=Or?Number(t.slice(
Mt-Tr)):e;return Math.max(0,Math.min(J,n-o))}var vc=class t{lastFence;#e;constructor(e,n){this.lastFence=e,this.#e=n}get text(){return this.lastFence+this.#e}get isFull(){
return this.#e.length>=Sr}get allowsFastGrant(){return this.text===""||this.lastFence.length===we&&this.#e[0]===S}markOf(e){
let n=this.#e.indexOf(L(e));return n<0?void 0:this.#e[n-1]}fenceOf(e){return e.length>=23&&this.#e.startsWith(S+L(e))?this.
lastFence:""}withFence(e){return new t(e,this.#e)}withGrant(e,n){let r=this.#e.replaceAll(S,z).slice(0,Ee);return new t(
String(n),r).withFirst(e,S)}withSpent(e){let n=this.#e[0]===S?it:0,r=this.#e.slice(n,n+Ee-it);return new t(this.lastFence||
"0",this.#e.slice(0,n)+z+L(e)+r)}withLastGrantForcedOut(){return new t(this.lastFence,this.#e.replace(S,ae))}withFirst(e,n){
return new t(this.lastFence,n+L(e)+this.#e)}withMark(e,n){return this.#t(e,n+L(e))}without(e){return this.#t(e,"")}#t(e,n){
let r=this.#e.indexOf(L(e));return r<0?this:new t(this.lastFence,this.#e.slice(0,r-1)+n+this.#e.slice(r+23))}};function j(t=""){
let e=t.search(/\D|$/);return new vc(t.slice(0,e),t.slice(e))}function Zn(t,e,n,r,o){return _c(t,[{recordKey:e,record:n,
token:r}],o)}function _c(t,e,n){let r=t.time(),o=e.reduce((i,{record:a})=>Math.max(i,Number(a.lastFence)+1),r);if(o>Number.
MAX_SAFE_INTEGER)throw new Error("ERR the last fence of this name is too large");let s=Math.ceil((o-r)/1e3)+Number(n);for(let{
recordKey:i,record:a,token:c}of e)t.set(i,a.withGrant(c,o).text,s);return String(o)}function oi(t,[e,n],r,{token:o,ttl:s,recordTtl:i}){let a=r===o?t.pttl(e):Number(s),c="";if(i!==""){let l=j(t.get(n)),u=l.
markOf(o);if(!u)c=Zn(t,n,l,o,i);else if(r!==void 0&&u===S)c=l.lastFence;else return k("spent")}return r!==o&&t.set(e,o,a),
k("granted",a,c)}var si=(t,[e],[n="",r])=>t.get(e)!==void 0?null:(t.set(e,n,Number(r)),"OK"),er=(t,e,n)=>{let[r]=e,{token:o,
wantsTimeLeft:s}=n,i=t.get(r);if(i===void 0||st(i,o))return oi(t,e,i,n);let a=_o(i)?"relayed":"busy";return k(a,s==="1"?
t.pttl(r):-1,"",i)},ii=(t,[e,n],{token:r,ttl:o})=>{let s=t.get(e);return st(s,r)?(o&&t.prolong(e,Number(o)),s!==r&&t.set(
e,r,t.pttl(e)),k("held",o?Number(o):t.pttl(e))):j(t.get(n)).markOf(r)===ae?k("forced",-1,"",s):s!==void 0&&s!=="."+r?k("\
busy",-1,"",s):k("gone",-1,"",s)},Sf=(t,[e,n],{token:r,ttl:o,recordTtl:s,fence:i})=>{if(t.get(e)!==r)return k("gone");t.
prolong(e,Number(o));let a=j(t.get(n));return Number(a.lastFence)<Number(i)&&t.set(n,a.withFence(i).text,Math.max(t.pttl(
n),Number(s))),k("held",Number(o))},zr=(t,e,n)=>{let[r,,o]=e;return Jr(t,e,n,Jn(t,r,o,n.receiptMode))};function Jr(t,[e,
n],{token:r,keepFor:o,recordTtl:s},i){let a=t.get(e);if(st(a,r))return o==="0"?i.freeLock():(i.write(),t.set(e,"."+r,Number(
o))),k("freed");if(a==="."+r||i.exists())return k("freed");let c=j(t.get(n)),l=c.markOf(r);return l===ae?k("forced"):l||
!s?k("gone",i.reach()):(t.set(n,c.withSpent(r).text,Math.max(t.pttl(n),Number(s))),k(c.isFull?"gone":"unrecorded",i.reach()))}
function Lc(t,e,n="",r="",o=""){if(!Nt(n))return;let s=Fr(o)!==void 0;!s&&Nt(r)||t.publish(Fo(e),s?qo:kn)}var Tf=(t,[e,n],{
token:r,ttl:o,recordTtl:s,expected:i})=>{let a=t.get(e),c=j(t.get(n));if(a===r){if(c.markOf(r)===S)return k("granted",t.
pttl(e),c.lastFence);let d=Zn(t,n,c.withLastGrantForcedOut(),r,s);return k("granted",t.pttl(e),d)}if(a===void 0)return k(
"gone");if(a!==i)return k("busy",-1,"",a);let l=ql(a);l&&(c=c.without(l).withFirst(l,ot(a)?z:ae));let u=Zn(t,n,c,r,s);return Lc(
t,e,a),t.set(e,r,Number(o)),k("granted",Number(o),u)},wk=(t,[e,n],{wantsValue:r})=>{let o=t.get(e);if(o===void 0)return k(
"free");let s=t.pttl(e);if(r==="1")return["held",s,"",`=${o}`];if(ot(o))return k("kept",s);let i=fn(o);return i?k("share\
d",s,i):k("held",s,j(t.get(n)).fenceOf(Ue(o)),o)},Of=(t,e,n)=>{let r=wk(t,e,n);return e[2]?zn(r,St(t,e[2]).countUpTo(G)):
r},Pc=(t="")=>t.slice(0,-1).replace(/\\(.)/gs,"$1"),xf=(t,e,{pattern:n})=>{let r=Pc(n);return["=0",...t.keys().filter(s=>s.
startsWith(r)).map(s=>`=${s}`)]};function Af(t,e){return String(Number(j(t.get(e)).lastFence)||t.time())}var Cf=(t,e,n)=>{let[r,o,s=""]=e,{failuresAfter:i,
resultsAfter:a}=n,{fence:c="",kind:l,text:u}=Fr(t.get(s))??{},d=f=>f!==""&&Number(c)>Number(f);if(l===ht&&d(a))return["k\
ept",-1,c,`=${u}`];if(l===yt&&d(i))return["failed",-1,c,"="];let m=er(t,[r,o],n);return m[0]==="granted"?(l===yt&&t.delete(
s),m):(a===""?m[2]=Af(t,o):l&&(m[2]=c),m[0]==="relayed"&&Nt(t.get(r))&&(m[0]="flying"),m)},vf=(t,[,e,n=""],{wantsFence:r})=>{
if(r==="1")return["free",-1,Af(t,e),"="];let{fence:o="",kind:s,text:i}=Fr(t.get(n))??{};return s?[s===ht?"kept":"failed",
-1,o,`=${i}`]:["free",-1,"","="]},_f=(t,[e,,n=""],{token:r,resultTtl:o,result:s})=>{let i=Ha(t.get(n)),a=Ha(s);return i===
a?["held",-1,"","="]:i>a||t.get(e)!==r?["gone",-1,"","="]:(t.set(n,s,Number(o)),["held",-1,"","="])};function Ek(t,{token:e,otherIds:n}){return[L(e),...n.split(" ")].slice(0,t.length/Hn).map((o,s)=>{let[i="",a="",c=""]=t.
slice(s*Hn,(s+1)*Hn);return{position:s+1,lock:i,recordKey:a,queueKey:c,token:o+e.slice(23)}})}function bk(t,{position:e,
lock:n,queueKey:r,token:o},s){let i=t.get(n),a=i===void 0;if(i===o||a&&!s)return;let c=St(t,r).countUpTo(G);if(!(a&&c===
0))return zn(k("busy",a?0:t.pttl(n),`${e}`,i),c)}var Lf=(t,e,n)=>{let{ttl:r,recordTtl:o,fair:s,suspect:i}=n,a=Ek(e,n);for(let m of[
a[Number(i)-1],...a]){let f=bk(t,m,s);if(f)return f}let c=a.map(m=>({...m,record:j(t.get(m.recordKey))})),l=c[0]?.record.
lastFence;if(c.every(({lock:m,token:f,record:p})=>t.get(m)===f&&p.markOf(f)===S&&p.lastFence===l))return k("granted",t.pttl(
e[0]),l);if(c.some(({lock:m,token:f,record:p})=>t.get(m)===f||p.markOf(f)))return k("spent");let d=_c(t,c,o);for(let{lock:m,
token:f}of a)t.set(m,f,Number(r));return k("granted",Number(r),d)};var kk=45e3,Ic=class{#e;#t;members;constructor(e,n){if(this.#e=e,this.#t=n,this.members=St(e,n),!e.hasSubscriber)return;
let r=Math.floor(e.time()/1e3)+qt;for(let[o]of this.members.slice(this.length))e.hasSubscriber(o)&&this.members.set(o,r)}get length(){
return this.members.countUpTo(G)}score(e){return this.members.score(e)}save(e=this.#e.pttl(this.#t)){ni(this.#e,this.#t,
this.members,e)}slackFor(e,n){let{queueSlack:r}=this.#e;if(!r)return 0;let o=this.members.size-this.length-(this.score(e)===
void 0?0:1);return Math.max(0,Math.min(o*r,gn-n))}canSkipHeartbeat(e,n,r){if(this.#e.hasSubscriber?.(e))return this.#e.pttl(
this.#t)>kk;if(this.slackFor(e,n)===0)return!1;let o=(this.score(e)??0)-r;return o>n&&o<xr}remove(...e){let n=this.members.
size;for(let r of e)this.members.delete(r);this.members.size!==n&&(this.length||this.members.deleteRange(-1/0,1/0),this.
save())}};function Pf(t){let[,e,n]=/^(\S+) (.*)$/s.exec(t)??[];return e&&n?{address:e,token:n,id:L(n)}:void 0}function*ai(t){
for(let e of Rf(t)){let n=Pf(e);n&&(yield n)}}var Tt=class{queue;now;entry;token;record;mark;#e;#t;#n;constructor(e,n,{token:r,
recordTtl:o,address:s}){this.#e=e,this.#t=n,this.#n=o,this.queue=new Ic(e,n[2]??""),this.now=Math.floor(e.time()/1e3),this.
token=r,this.entry=`${s} ${r}`,this.record=j(e.get(n[1])),this.mark=this.record.markOf(r)}recordGrant(e){return Zn(this.#e,
this.#t[1],this.record,e,this.#n)}dequeue(){this.queue.remove(this.entry,L(this.token))}first(){let e=[],n;for(let r=0;r<
wn&&!n;r++){let[o=""]=this.queue.members.at(r)??[],s=Pf(o);if(!s)break;let{address:i,token:a,id:c}=s,l=Math.floor((this.
queue.score(i)??0)-this.now);l>0&&l<xr&&!e.includes(i)&&!this.record.markOf(c)?n={entry:o,address:i,token:a,id:c,left:l}:
e.push(o,c)}return this.queue.remove(...e),n&&this.#e.queueSlack&&n.address!==n.id&&(n.left=Math.min(n.left,qt)),n}wake(e){
e&&e.address!==e.id&&this.#e.publish(e.address,e.id)}handOver(){let e=this.first();if(!(!e||e.token===this.token))return this.
queue.remove(e.entry,e.id),this.recordGrant(e.token),this.#e.set(this.#t[0],"?"+e.token,e.left),this.wake(e),"?"+e.token}enqueue(e,n,r){
let{address:o,entryTtl:s,waited:i}=r;if(!s)return k("busy",n,"",e);let{queue:a,entry:c,now:l}=this,u=Number(s),d=a.score(
c)===void 0,m=d||!a.canSkipHeartbeat(o,u,l);a.members.set(o,l+u+a.slackFor(o,u)),d&&this.#r(i),m&&a.save(Ar);let f=a.members.
rank(c);if(Ml(e))return["handed",n,"",`=${e}`,f];let p=f>0||ot(e)||_o(e);return zn(k(p?"waiting":"watch",n,"",e),f)}#r(e){
let{members:n,length:r}=this.queue;n.deleteRange(G+1,this.now);let o=this.now-at-Number(e),s=e||!r?0:n.at(r-1)?.[1]??0;n.
set(this.entry,Math.max(s+1,o))}},If=(t,e,n)=>{let[r]=e,{token:o,ttl:s,waited:i,fair:a}=n,c=t.get(r);if(c===void 0&&(!i&&
!a))return oi(t,e,c,n);if(st(c,o))return oi(t,e,c,n);let u=new Tt(t,e,n);if(u.mark)return u.dequeue(),k("spent");if(c===
void 0&&(c=u.handOver()),c!==void 0)return u.enqueue(c,t.pttl(r),n);u.dequeue();let d=u.recordGrant(o);return t.set(r,o,
Number(s)),k("granted",Number(s),d)};function Nc(t,e,n,r){let[o]=e,s=t.get(o),i=Rk(t,e,n);return st(s,n.token)&&Lc(t,o,s,
t.get(o),r),i}var Rk=(t,e,n)=>{let[r,,o="",s]=e,i=Jn(t,r,s,n.receiptMode);if(!(t.pttl(o)!==-2))return Jr(t,e,n,i);let{token:c,
keepFor:l,address:u,nextToken:d,nextTtl:m}=n,f=st(t.get(r),c),p=new Tt(t,e,n),[h]=p.queue.members.at(0)??[];if(p.dequeue(),
!(f&&l==="0"))return(f||h===p.entry)&&p.wake(p.first()),Jr(t,e,n,i);i.write();let{record:g}=p;return g.allowsFastGrant&&
t.time()>Number(g.lastFence)&&!g.markOf(d)&&h===`${u} ${d}`?(p.queue.remove(h),t.set(r,d,Number(m)),Number(p.recordGrant(
d))):p.handOver()?k("freed"):Jr(t,e,n,i)};var Nf=(t,e,n)=>{let[r,o,s,i]=er(t,e,n);return r==="granted"||r==="spent"?[r,o,s,i]:["busy",o,"",`=${t.get(e[0])}`]},Df=(t,e,n)=>{
let r=ii(t,e,n);return r[0]==="gone"&&(r[2]=String(t.time())),r},Mf=(t,[e,n],r)=>{let{token:o,ttl:s,recordTtl:i,fence:a,
deadline:c}=r,l=j(i?t.get(n):""),u=l.markOf(o),d=t.time(),m=u===yn||u===ae;if(t.get(e)===void 0&&s&&!m&&d<=Number(c)&&t.
set(e,o,Number(s)),t.get(e)!==o)return k("gone");if(!i)return k("held",t.pttl(e));let f=Number(l.lastFence),p=Math.max(Number(
a),f);if(u!==S||f<p){let h=Math.max(0,Math.ceil((p-d)/1e3));t.set(n,l.without(o).withGrant(o,p).text,h+Number(i))}return k(
"held",t.pttl(e),String(p))},qf=(t,e,n)=>{let[,r]=e,{token:o,recordTtl:s}=n,i=zr(t,e,n);if(!s)return i;let a=j(t.get(r)),
c=a.markOf(o);return(c===S||c===z)&&t.set(r,a.withMark(o,yn).text,t.pttl(r)),i},Ff=(t,[e,n])=>{let r=t.get(e);if(r===void 0)
return k("free");let o=j(t.get(n)).fenceOf(r);return["held",t.pttl(e),o,`=${r}`]};function $f(t){return Array.from({length:ie(t).weight-1},(e,n)=>Wl(t,n+2))}function Hf(t){return t!==void 0&&ie(t.token).
weight>1}var Zr=class{#e;#t;#n;#r;#o;held;#s;hasAdmitted=!1;blockedWaiter;constructor(e,n,r,o){this.#e=e,this.#t=n,this.#n=
r,this.#r=o,this.held=e.get(n),this.#s=fn(this.held),this.#o=St(e,r)}get isShared(){return this.#s!==void 0}get lockTtl(){
return this.#e.pttl(this.#t)}scoreOf(e){return this.#o.score(e)}stateOf(e){if(this.held==="?"+e)return"holding";let n=this.
scoreOf(e);return n?n>this.#r?this.isShared?"holding":"lost":n%1===En-1?"lost":"ended":"unknown"}holdFor(e,n,r=""){for(let o of[
r+e,...$f(e)])this.#o.set(o,this.#r+n)}remove(e,{isLost:n}){if((this.scoreOf(e)??0)>0)for(let o of $f(e))this.#o.delete(
o);n?this.markLost(e):this.markReleased(e)}markLost(e){this.#o.set(e,En-this.#r)}markReleased(e){this.#o.set(e,-this.#r)}removeExpired(){
let e=this.#r-Ie;this.#o.deleteRange(-e,e)>0&&this.save()}save(e=this.#e.pttl(this.#n)){ni(this.#e,this.#n,this.#o,e)}activeCount(){
return this.#o.size-this.#o.countUpTo(this.#r)}get latest(){return this.#o.at(-1)?.[1]??0}longest(){return this.#o.slice(
this.#o.size-Math.min(this.activeCount(),bn)).reverse()}timeUntilRoom(e){let{isShared:n,limit:r,weight:o}=ie(e);if(!n)return 1/0;
if(this.activeCount()+o<=r)return;let[,s]=this.#o.at(o-r-1);return Math.floor(s-this.#r)}setExpiry(){let e=Math.max(0,Math.
ceil(this.latest)-this.#r);this.#s&&e>0&&this.#e.set(this.#t,Bl(this.#s),e),this.save(e+Ie)}open(e,n,r){return this.latest>
0&&this.#i(),this.#s=r,this.holdFor(e.token,n),this.grantPermit(e,n)}#i(){for(let[e]of this.longest())this.markLost(e);this.#o.
deleteRange(this.#r+Cr,1/0),this.removeExpired()}grantPermit(e,n){let{token:r}=e;return Number.isInteger(this.scoreOf(r))||
this.#a(r,n),e.dequeue(),this.admitWaiters(e),this.setExpiry(),k("granted",this.scoreOf(r)-this.#r,this.#s)}#a(e,n){this.
removeExpired(),this.holdFor(e,n)}vacate(e,{wasActive:n}){e.handOver()||this.#e.delete(this.#t),this.save(this.isShared&&
n?void 0:Ie)}admitWaiters(e){for(let n=0;n<Io;n++){let r=e.first();if(!r||r.token===e.token)return!0;let o=this.scoreOf(
r.token)===void 0;if(o&&this.timeUntilRoom(r.token)!==void 0)return this.blockedWaiter=r,!1;e.queue.remove(r.entry,r.id),
o&&(this.holdFor(r.token,r.left+Cr),this.hasAdmitted=!0,e.wake(r))}return!1}};function Wf(t,e,n){let r=new Tt(t,e,n),o=new Zr(
t,e[0],e[3]??"",r.now);return{script:r,holders:o}}function Sk(t,{waited:e,fair:n}){return!e&&!n&&!Hf(t.first())}var jf=(t,e,n)=>{
let{token:r,ttl:o}=n,{script:s,holders:i}=Wf(t,e,n),c=i.isShared&&i.scoreOf(r)===void 0?i.timeUntilRoom(r):void 0;return c!==
void 0&&!n.entryTtl?k("busy",c):i.held==="?"+r?s.mark===S?i.open(s,Number(o),s.record.lastFence):i.open(s,Number(o),s.recordGrant(
r)):i.stateOf(r)==="holding"?i.grantPermit(s,Number(o)):i.scoreOf(r)!==void 0||s.mark?(s.dequeue(),k("spent")):Tk(s,i,n)};
function Tk(t,e,n){let{token:r,ttl:o}=n,{held:s}=e;if(s===void 0&&!Sk(t,n)&&(s=t.handOver()),s===void 0)return e.open(t,
Number(o),t.recordGrant(r));if(!e.isShared)return t.enqueue(s,e.lockTtl,n);let i=e.admitWaiters(t),a=e.timeUntilRoom(r);
return i&&a===void 0?e.grantPermit(t,Number(o)):(e.hasAdmitted&&e.setExpiry(),t.enqueue(s,a??e.lockTtl,n))}var Bf=(t,[e,
n],{token:r,ttl:o})=>{let s=Math.floor(t.time()/1e3),i=new Zr(t,e,n,s),a=i.scoreOf(r)??0;return i.held===void 0?k("gone"):
a<=s?k("busy"):i.isShared?o?(a<s+Number(o)&&(i.holdFor(r,Number(o)),i.setExpiry()),k("held",Number(o))):k("held",Math.floor(
a-s)):k("forced")},Gf=(t,e,n)=>{let[r,,,,o]=e,{token:s,keepFor:i,forced:a,receiptMode:c}=n,l=Jn(t,r,o,c),{script:u,holders:d}=Wf(
t,e,n),m=d.stateOf(s),f=m==="holding",p=d.scoreOf(s)??0,h=p>u.now,y=u.queue.members.rank(u.entry)===0;f&&l.write(),d.removeExpired(),
u.dequeue(),d.remove(s,{isLost:f?a==="1":m==="lost"});let g=f&&d.isShared&&i!=="0";return g&&d.holdFor(s,Number(i),"."),
(d.isShared?m!=="unknown"&&d.activeCount()===0:f)?(d.vacate(u,{wasActive:h}),Uf(m,d.held,l)):(f&&d.admitWaiters(u),i!=="\
0"||y?u.wake(u.first()):Hf(d.blockedWaiter)&&u.wake(d.blockedWaiter),h&&p<=d.latest&&!g&&!d.hasAdmitted?d.save():d.setExpiry(),
Uf(m,d.held,l))};function Uf(t,e,n){return t==="holding"||n.exists()?k("freed"):t==="ended"?k("gone",n.reach()):t==="los\
t"&&e!==void 0?k("forced"):k("unrecorded",n.reach())}var Kf=(t,[e,,,n=""])=>{let r=Math.floor(t.time()/1e3);return new Zr(
t,e,n,r).longest().map(([o,s])=>`=${Math.floor(s-r)} ${o}`)};function N(t,e){return(n,r,o)=>e(n,r,W(t,o))}function Qf(t,e){return(n,r,o)=>{let[s]=r,{releaseList:i,resultTtl:a,result:c}=Ad(
o),{token:l}=W("release",i);return n.get(s)===l&&n.set(r.at(-1),c,Number(a)),e(n,r,W(t,i),c)}}var eo={acquire:N("acquire",
er),extend:N("extend",ii),release:N("release",zr),force:N("force",Tf),query:N("query",Of),scan:N("scan",xf),join:N("join",
Sf),"list-acquire":N("list-acquire",Lf),"queue-acquire":N("queue-acquire",If),"queue-release":N("queue-release",Nc),"sha\
red-acquire":N("shared-acquire",jf),"shared-extend":N("shared-extend",Bf),"shared-release":N("shared-release",Gf),"share\
d-query":N("shared-query",Kf),"quorum-acquire":N("quorum-acquire",Nf),"quorum-extend":N("quorum-extend",Df),"quorum-repa\
ir":N("quorum-repair",Mf),"quorum-release":N("quorum-release",qf),"quorum-query":N("quorum-query",Ff),"flight-acquire":N(
"flight-acquire",Cf),"flight-query":N("flight-query",vf),"flight-store":N("flight-store",_f),"result-release":Qf("releas\
e",zr),"result-queue-release":Qf("queue-release",Nc)},Vf=t=>eo[wt.get(t)];var Xf=864e5,zf=365*Xf,Yf=20*zf;function Dc(t,e=0){return t-e>G&&t+e<at+G}var ci=class{#e;#t=0;timeAt(e){if(this.#e??=Dc(
e,zf)?0:at-Math.floor(e/Yf)*Yf,!Dc(e+this.#e)){let n=Dc(this.#t,Xf)?Math.floor(this.#t)+1:at;this.#e=n-Math.floor(e)}return this.#t=
e+this.#e,this.#t}};var Jf={value:"",expires:Number.NEGATIVE_INFINITY},Zf=1024,Ok=1024,li=class{#e;#t=new ci;#n=new Map;#r=new Map;#o=Zf;#s=0;#i;constructor(e){
this.#e=e}runScript(e){this.#i=this.#e();try{return e()}finally{this.#i=void 0}}#a(){return this.#i??this.#e()}time(){return this.#s=
ri(this.#t.timeAt(this.#a()),this.#s),this.#s}#c(e){let n=this.#n.get(e);if(!(!n||n===Jf)){if(Math.floor(this.#a())<=n.expires)
return n;this.delete(e)}}get(e){let n=this.#c(e)?.value;return typeof n=="object"?JSON.stringify(n):n}getSorted(e){let n=this.#c(
e)?.value;return typeof n=="object"?n:new Rt(n)}setSorted(e,n,r){this.set(e,n,r)}set(e,n,r){this.#n.set(e,{value:n,expires:Math.
floor(this.#a())+r});let o=typeof n=="string"?n.length:0;this.#o-=1+o/Ok,this.#o<=0&&this.#l()}#l(){let e=Math.floor(this.#a());
for(let[n,{expires:r}]of this.#n)r<e&&this.#n.delete(n);this.#o=Math.max(Zf,this.#n.size)}delete(e){this.#n.has(e)&&this.#n.
set(e,Jf)}pttl(e){let n=this.#c(e);return n?n.expires-Math.floor(this.#a()):-2}prolong(e,n){let r=this.#c(e);r&&(r.expires=
Math.max(r.expires,Math.floor(this.#a())+n))}keys(){return[...this.#n.keys()].filter(e=>this.#c(e))}publish(e,n){let r=[
...this.#r.get(e)??[]];for(let o of r)Promise.resolve().then(()=>{this.#r.get(e)?.has(o)&&o(n)});return r.length}listen(e,n){
let r=s=>n(s),o=this.#r.get(e)??new Set;return this.#r.set(e,o.add(r)),()=>{o.delete(r),!o.size&&this.#r.get(e)===o&&this.#r.
delete(e)}}};function tp(t){if(typeof Cloudflare>"u"||Cloudflare.compatibilityFlags?.handle_cross_request_promise_resolution!==!1)return!1;
let e="clock"in setTimeout||"clock"in setInterval,n="timer"in Object(t);return!e&&!n}function np(t,e,n){let{isOwnRequest:r,
deliveries:o}=Ak(t),s=[];function i(){for(;s.length>0&&o.has(i);)n(s.shift())}o.add(i);let a=t.listen(e,c=>{r()?n(c):s.push(
c)});return()=>{o.delete(i),a()}}var xk=16,ep=new WeakMap;function Ak(t){let e=ep.get(t)??new Set;ep.set(t,e);for(let o of e)
if(o.isOwnRequest())return o;let n=Ck(()=>e.delete(n));e.add(n);let[r]=e;return e.size>xk&&e.delete(r),n}function Ck(t){
let e=new Set,n=clearInterval,r=setInterval(()=>{for(let o of e)o();e.size>0||(n(r),t())},5);return{isOwnRequest:vk(),deliveries:e}}
function vk(){let{0:t}=new WebSocketPair;return()=>{try{return t.readyState!==void 0}catch{return!1}}}function ZD(t={}){xe("memory",t,{clock:!0,wakeups:!0});let{clock:e}=t,n=new li(()=>(e??Date).now()),r={holdfastVersion:P,
advice:"memory() responds immediately, so the clock must have jumped. Advance fake timers with their Async functions",async set(o,s,{
px:i}){return n.get(o)!==void 0?null:(n.set(o,s,i),"OK")},async eval(o,s,i){let a=Vf(o);if(!a)throw _k();return n.runScript(
()=>a(n,s,i))},getMany:async o=>o.map(s=>n.get(s)??null),entries:()=>n.keys().map(o=>({key:o,value:n.get(o),pttl:n.pttl(
o)}))};return t.wakeups===!1||(r.wakeups={independent:!0,async listen(o,s){return tp(e)?np(n,o,s):n.listen(o,s)}}),r}function _k(){
let t=new Error("ERR memory() can only run holdfast's own scripts");return Object.assign(t,{definitive:!0,hint:ye})}var rp=`If the project has a cloudflare.config.ts, see holdfast's docs/platforms/cf.md. Otherwise, add to your wrangler \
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
# If it has [[migrations]], add one instead of [exports], with tag = "locks" and new_sqlite_classes = ["LocksObject"]`,Fc=`${rp}\


and to the Worker's main module

export { LocksObject } from "holdfast/durable-object";
`,Lk=`The class needs SQLite storage, and a deployed class cannot change its storage. Export LocksObject under a second \
name and use that name below. ${rp}
`,qc=1e3,Mc=t=>({hint:t,definitive:!0,retryAfter:1/0}),Pk=[[/free tier/i,{hint:"Wait until midnight UTC or upgrade to th\
e paid plan",definitive:!0}],[/Too many (API requests|subrequests)/i,Mc('Increase "ttl" for a long job, acquire fewer lo\
cks, or raise the subrequest limit of this Worker')],[Gn.pattern,Mc(Gn.hint)],[/depth limit exceeded/i,Mc("Route this re\
quest through fewer Workers and Durable Objects")],[/^Worker ".*" not found/,{hint:`Check the binding's script_name, or \
its "worker" in cloudflare.config.ts. If that is another Worker, also run wrangler dev or cf dev for it`,definitive:!0}],
[/serialize object of type "(Js)?RpcPromise"/,{hint:"Pass the binding itself to the adapter, as in durableObject(env.LOC\
KS), and not a stub",definitive:!0}],[/SQLITE_TOOBIG/,{hint:Kn,definitive:!0}],[/not declared to use SQLite|not backed by SQL/,
{hint:Lk}],[/overloaded/i,{hint:'Too many callers are contending for this lock. Decrease "wait" or spread them over more\
 locks',retryAfter:qc}],[/too much load/i,{hint:"Create fewer new locks at a time",retryAfter:qc}],[/^internal error/,{hint:`\
Try again later. If every call fails, the Worker does not export the class. ${Fc}`}]];function ui(t){return Pk.find(([e])=>e.
test(t))?.[1]??{hint:"Try again later"}}var Ik=[/object has moved/,/this version can no longer access storage/,/storage is no longer accessible/,
/instance is no longer active/,/Durable Object reset/,/caused object to be reset/];function $c({message:t,retryable:e}){
return ui(t).definitive?!1:e===!0||Ik.some(n=>n.test(t))}function Uc({message:t,retryable:e,overloaded:n}){let{retryAfter:r=n?
qc:void 0,...o}=ui(t);throw new E(t,{...o,retryAfter:r,marks:{retryable:e,overloaded:n}})}function op(t){let{retryAfter:e,
definitive:n,marks:r}=ut(t);return e||n?!1:r?.retryable??(ue(t)||$c(t))}var sp={acquire:"acquire/1",extend:"extend/1",release:"release/1",force:"force/1",query:"query/1",join:"join/1","queue-a\
cquire":"line-acquire/2","queue-release":"line-release/1","shared-acquire":"shared-acquire/2","shared-extend":"shared-ex\
tend/1","shared-release":"shared-release/1","shared-query":"shared-query/1","flight-acquire":"flight-acquire/1","flight-\
query":"flight-query/1","flight-store":"flight-store/1","result-release":"release-leaving/1","result-queue-release":"lin\
e-release-leaving/1"},ip={"shared-acquire":"shared-acquire/3","shared-extend":"shared-extend/2"},Nk=t=>Object.entries(t),
ap=new Map([["set/1",si],...[sp,ip].flatMap(Nk).map(([t,e])=>[e,eo[t]])]);function cp(t,e=""){let n=wt.get(t);return(Hl(
e)?ip[n]:void 0)??sp[n]}function lp(t){return Array.isArray(t)&&typeof t[0]=="string"&&Number.isFinite(t[1])}var Hc=3e5,Dk=Hc-J,Mk=1,di=class{receiptLists={
get:e=>this.#d(e)?.list??"",set:(e,n)=>{this.#n.set(e,{list:n,since:this.#m(e)})},keptSince:e=>this.#m(e)};#e;#t=[];#n=new Map;#r=0;#o=0;#s=0;#i;constructor(e){
this.#e=e,e.blockConcurrencyWhile(async()=>{this.#s=await e.storage.getAlarm()??0,this.#s&&(this.#r=Date.now())})}transaction(e){
this.#t=[],this.#i=Date.now();let n=this.#s;try{let r=this.#e.storage.transactionSync(()=>{let o=e();return this.#f(),o});
for(let[o,s]of this.#t)try{o.send(s)}catch{}return r}catch(r){throw this.#s=n,r}finally{this.#i=void 0,this.#n.clear()}}#a(){
return this.#i??Date.now()}time(){return this.#o=ri(this.#a(),this.#o),this.#o}#c(e){let n=this.#e.storage.kv.get(e);return lp(
n)?n:void 0}#l(e){let n=this.#c(e);return n&&this.#a()<=n[1]?n:void 0}#u(e,n,r){let o=this.#d(e);this.#e.storage.kv.put(
e,o?[n,r,o]:[n,r]),this.#n.delete(e)}#d(e){return this.#n.get(e)??this.#c(e)?.[2]}#m(e){return this.#d(e)?.since??this.#r}#f(){
for(let e of this.#n.keys()){let n=this.#l(e);n?this.#u(e,n[0],n[1]):this.delete(e)}}get(e){return this.#l(e)?.[0]}set(e,n,r){
let o=this.#a();this.#u(e,n,o+r),this.setAlarmBy(o+r+Hc,1/0)}delete(e){this.#d(e)?this.#u(e,"",this.#a()-Dk):this.#e.storage.
kv.delete(e)}pttl(e){let n=this.#l(e);return n?n[1]-this.#a():-2}prolong(e,n){let r=this.#l(e);r&&this.#a()+n>r[1]&&this.
set(e,r[0],n)}keys(){return[...this.#e.storage.kv.list()].map(([e])=>e).filter(e=>this.#l(e))}#p(e){return this.#e.getWebSockets(
e).filter(({readyState:n})=>n===Mk)}hasSubscriber(e){return this.#p(e).length>0}publish(e,n){let r=this.#p(e);for(let o of r)
this.#t.push([o,n]);return r.length}isNotified(e){return this.#t.some(([,n])=>n.startsWith(e))}setAlarmBy(e,n=e+1e3){this.#s>
Date.now()&&this.#s<=n||(this.#s=e,this.#e.storage.setAlarm(e))}async empty(){let n=[...this.#e.storage.kv.list()].map(([
,o])=>o).filter(lp).map(([,o])=>o),r=Math.max(0,...n)+Hc;if(r>Date.now())return this.setAlarmBy(r);this.#s=0,await this.#e.
storage.deleteAlarm(),await this.#e.storage.deleteAll()}};var qk=3e3,mi=class{#e;#t;constructor(e,n){this.#e=e,this.#t=new di(this.#e)}async fetch(e){let{pathname:n,searchParams:r}=new URL(
e.url),o=n.slice(1);if(o==="listen/1")return this.#r(r.get("channel")??"");let s=ap.get(o);if(!s)return up(`the Durable \
Object does not support ${o} because it runs an older version of holdfast`,"Deploy the Worker that exports LocksObject t\
o 100% of its traffic","unknown-operation");let[i,a]=await e.json();try{return Response.json(this.#t.transaction(()=>this.#n(
s,i,a)))}catch(c){let{message:l}=c;if($c(c))throw c;return up(l,ui(l).hint)}}#n(e,n,r){let[o]=n,[s]=r,[i]=ai(this.#t.get(
se+o)),a=e(this.#t,n,r),[c]=ai(this.#t.get(se+o));if(!c)return a;let l=s?.startsWith(c.id)||this.#t.isNotified(c.id);return c.
id!==i?.id&&!l&&this.#t.publish(c.address,c.id),this.#t.setAlarmBy(Date.now()+Math.max(this.#t.pttl(o),0)+1),a}#r(e){let{
0:n,1:r}=new WebSocketPair;return this.#e.acceptWebSocket(r,[e]),new Response(null,{status:101,webSocket:n})}async alarm(){
let e=this.#t.keys().find(r=>r.startsWith(se));if(!e)return this.#t.empty();let n=this.#t.pttl(e.slice(se.length));this.#t.
transaction(()=>{if(this.#t.setAlarmBy(Date.now()+(n<0?qk:n+1)),!(n>=0)){for(let{address:r,id:o}of ai(this.#t.get(e)))if(this.#t.
publish(r,o))return}})}webSocketClose(e){e.close()}};function up(t,e,n){return Response.json({error:t,hint:e,kind:n},{status:400})}async function dp(t,e){let n=!1,r=()=>{};function o(c){n||t(c)}function s(){let c=new AbortController;return r=()=>c.abort(),
e(o,c.signal)}function i(c){return new Promise(l=>{let u=setTimeout(l,Math.min(250*2**c,3e4)*(1-Math.random()/2));r=()=>l(
clearTimeout(u))})}async function a(c){await c;for(let l=0;!n;){if(await i(l),n)return;let u=await s().catch(()=>{});o("");
let d=Date.now();await u?.closed,l=Date.now()-d<1e3?l+1:0}}return a((await s()).closed),()=>{n=!0,r()}}var _M=mi,Fk=3e4,$k="application/vnd.holdfast+json",Wc="Check that the binding's class_name is the LocksObject class fro\
m holdfast/durable-object";function LM(t,e={}){if(typeof t?.idFromName!="function")throw new TypeError(`durableObject():\
 the Durable Object binding is missing. ${Fc}`);xe("durableObject",e,{locationHint:!0,wakeups:!0});let{locationHint:n,wakeups:r=!0}=e;
async function o(a,c,l){let d=await t.get(t.idFromName(a),n?{locationHint:n}:void 0).fetch(`http://holdfast/${c}`,l).catch(
h=>{if(/does not export a fetch/.test(h.message))throw Z(h.message,Wc);if(_r(h))throw new E(h.message,{hint:Wc});return Uc(
h)});if(d.status===404||d.status===405)throw Z(`HTTP ${d.status}`,Wc);if(d.status===200||d.status===101)return d;d.status!==
400&&Uc(new Error(await d.text?.()||`HTTP ${d.status}`));let{error:m,hint:f,kind:p}=await d.json();throw new E(m,{definitive:!0,
hint:f,kind:p})}async function s(a,c,l){let u=JSON.stringify([c,l]),d={"content-type":$k};return(await o(c[0],a,{method:"\
POST",headers:d,body:u})).json()}let i={server:"The Durable Object",redisErrors:!1,set:(a,c,{px:l})=>s("set/1",[a],[c,`${l}`]),
async eval(a,c,l){let u=cp(a,l[0]);if(u)return s(u,c,l);throw c.length?mp("ERR a Durable Object can only run holdfast's \
own scripts",ye):mp("each lock has its own Durable Object, so locks cannot be listed","Keep track of your lock names you\
rself")}};return r&&(i.wakeups={interval:Fk,independent:!0,listen:(a,c,l="")=>dp(c,async(u,d)=>{let m=`listen/1?channel=${encodeURIComponent(
a)}`,f=(await o(l,m,{headers:{upgrade:"websocket"}})).webSocket;return f.accept(),f.addEventListener("message",({data:p})=>u(
p)),d.aborted&&f.close(),d.addEventListener("abort",()=>f.close()),{closed:new Promise(p=>f.addEventListener("close",()=>p()))}})}),
Yn(i,{shouldResend:op})}var mp=(t,e)=>new E(t,{definitive:!0,hint:e});var tr="open a separate file for the locks with node:sqlite or better-sqlite3, because two libraries can corrupt a share\
d one",ee={login:"Check the username and password",otherTable:'Another table has this name. Choose a different one with \
the "table" option',closed:"Close the locks before closing their client",connections:"Close some connections or raise th\
e connection limit",quotas:"Check the quotas of your plan"},Yt=t=>`Check that this is a supported version of ${t}, and t\
hat the lock table is unaltered`,fi=[[/Too many (API requests|subrequests)/i,'Increase "ttl" for a long job, decrease "w\
ait", or raise the subrequest limit of this Worker'],[/exceeded the .*quota/,ee.quotas,"permanent"],[/HTTP (error! )?status:? 40[13]/,
"Check the token","permanent"],[/HTTP (error! )?status:? 404/,"Check the URL","transient"]];function C(t){let{code:e="",
originalCode:n,errno:r,cause:o,meta:s}=Object(t),i=s?.driverAdapterError??s??o;return i&&C(i)||`${n??(e==="ERR_POSTGRES_\
SERVER_ERROR"?r:e)}`}var Ot=(t,e=C(t))=>`${e} ${I(t)}`;function nr(t,e,n=Ot(t)){let[,r,o]=e.find(([s])=>s.test(n))??[];return r?
o==="permanent"?Z(I(t),r):new E(I(t),o==="transient"?{hint:r,definitive:!1}:{hint:r,kind:o,definitive:!0}):t}var fp="0123456789abcdef";function rr(t){let e=new TextEncoder().encode(t),n=new Uint8Array(e.length*2);for(let r=0;r<e.
length;r++){let o=e[r];n[2*r]=fp.charCodeAt(o>>4),n[2*r+1]=fp.charCodeAt(o&15)}return new TextDecoder().decode(n)}var pi=t=>t.
map(e=>JSON.stringify(e)).join(", ");var Uk=10,pp="a transaction is open on this connection",hp="Give the locks a connection of their own",jc=()=>x(pp,hp);function _e(t){
return(...e)=>e.every(n=>typeof Object(t)[n]=="function")}function hi(t){return _e(t)("prepare","transaction","runtime")}
function tt(t,e){let n=()=>t.open!==!1&&(t.isTransaction||t.inTransaction||/[TE]/.test(t.getTransactionStatus?.()??""));
return async(r,o)=>{if(n())throw jc();let s=e(r,o);if(!Object(s).then)return s;let i=await s;if(n())throw new E(pp,{hint:hp});
return i}}function to(t,e){let n=[],r=0;return async(o,s)=>{++r>t&&await new Promise(i=>n.push(i));try{return await e(o,
s)}finally{r--,n.shift()?.()}}}var yi=t=>to(1,t);function gi(t){let e=performance.now();return async(n,r)=>(performance.
now()-e>Uk&&(await bt(),e=performance.now()),t(n,r))}var gp="this user SELECT, INSERT, UPDATE and DELETE on the lock table",wp=/^ER_(OPTION_PREVENTS_STATEMENT|READ_ONLY_MODE|OPEN_AS_READONLY|CANT_EXECUTE_IN_READ_ONLY_TRANSACTION) |\(errno: 165 /,
Hk=/^HANDSHAKE_SSL_ERROR .*(self.signed|unable to (verify|get)|certificate has expired|does not match certificate)/,Wk='\
Set "ssl" in the pool, because mysql2 ignores "ssl-mode" in a URL',jk=/^ER_(LOCK_DEADLOCK|CHECKREAD|TRANSACTION_ROLLBACK_DURING_COMMIT)$/,
Bk=/^ER_ERROR_DURING_COMMIT \D*149\b/,Gk=[[/account is locked/i,"Unlock the account"],[/^ER_HOST_NOT_PRIVILEGED/,"Create\
 this user for the host that it connects from"],[/^ER_MUST_CHANGE_PASSWORD/,"Change this user's password, which has expi\
red"],[/^ER_ACCESS_DENIED/,`${ee.login}, and set "ssl" in the pool if the server requires TLS`],[/^(PUBLIC_KEY_RETRIEVAL_NOT_ALLOWED|ER_SECURE_TRANSPORT_REQUIRED) /,
Wk],[/^HANDSHAKE_NO_SSL_SUPPORT /,'Enable TLS on the server, or remove "ssl" from the pool'],[Hk,`Check the server's TLS\
 certificate. To trust its CA, set "ssl.ca" in the pool`],[/^HANDSHAKE_SSL_ERROR .*(unsupported protocol|protocol version)/,
"Use a TLS version that the server supports"],[/^ER_(BAD_DB|NO_DB|DBACCESS_DENIED)_ERROR/,"Check the pool's database nam\
e, and that this user may access it"],[/^ER_(TABLE|COLUMN)ACCESS_DENIED/,`Grant ${gp}`],[/^ER_BAD_FIELD/,ee.otherTable],
[/Pool is closed/,ee.closed],[wp,"Connect to the primary, in a session that is not read-only","transient"],[/^ER_(CON_COUNT|TOO_MANY_USER_CONN|USER_LIMIT)/,
ee.connections,"transient"],[/^ER_(PARSE_ERROR|NO_DEFAULT_FOR_FIELD|DATA_TOO_LONG) /,Yt("MySQL or MariaDB"),"permanent"]],
Bc=t=>wp.test(Ot(t)),yp=t=>C(t)==="ER_TABLEACCESS_DENIED_ERROR",Ep={isBusy:t=>jk.test(C(t))||Bk.test(Ot(t)),isMissing:t=>C(
t)==="ER_NO_SUCH_TABLE",isWriteRefused:t=>yp(t)||Bc(t),creationRefusal(t,e){let n=`Create the lock table as a user that \
has permission:

${e}
Then grant ${gp}`;return yp(t)?x(I(t),n):void 0},explain:t=>nr(t,Gk)};var Kk=1e4,Qk=16e3,bp={inTransaction:1,autocommit:2},Vk="DO CAST(IF(@@autocommit, '1', 'autocommit is off') AS SIGNED)",
kp="Give the locks a pool of their own",Yk=`with "SET autocommit = 1" on each connection (in its "connection" event) and\
 without "resetOnRelease". Do not turn autocommit on for the server or the application's pool, because ROLLBACK would th\
en no longer undo writes made without BEGIN`;function Sp(t){let e=async(o,s)=>{let i=await t.checkOut();try{i.isUntouched||
await Jk(i);let a=zk(o,s);a.length>Qk&&await Zk(i,a);let c=eR(await Gc(i,a));return i.release({isClean:!0}),c}catch(a){if(Xk(
a)?i.replace():i.release({isClean:!1}),C(a)==="ER_DUP_ENTRY")return[];throw a}},{database:n,connections:r}=t;return{dialect:"\
mysql",database:n,query:to(r,e),sharesProcess:!0,connections:r}}function Xk(t){if(t instanceof E)return!1;let{sqlState:e="\
08"}=Object(t);return e.startsWith("08")||Bc(t)||C(t)==="ER_MUST_CHANGE_PASSWORD"}function zk(t,[...e]){return t.replace(
/`[^`]*`|\?/g,n=>n==="?"?`x'${rr(e.shift())}'`:n)}function Gc(t,e){return $(t.send(e),Kk).catch(n=>{let{message:r,code:o,
sqlState:s}=n;throw Object.assign(new Error(r.replace(/ near '.*/s,"")),{code:o,sqlState:s})})}async function Jk(t){let e=await Gc(
t,Vk),{serverStatus:n=0,warningStatus:r=0}=e??{};if(r>0||!(n&bp.autocommit))throw x("autocommit is off on this connectio\
n",`${kp}, ${Yk}`);if(n&bp.inTransaction)throw x("a connection was returned to the pool with an open transaction",kp)}async function Zk(t,e){
let[{size:n}]=await Gc(t,"SELECT @@max_allowed_packet AS size LIMIT 1");if(!(e.length+256<Number(n)))throw new E(`the ro\
w of this lock is too large for max_allowed_packet (${n} bytes)`,{hint:"Use a smaller result, or raise max_allowed_packe\
t to more than twice its size",kind:"too-large",definitive:!0})}var Rp=t=>t!=="0"&&t!=="OFF";function eR(t){if(!Array.isArray(
t))return t.affectedRows?[{outcome:"written"}]:[];let{read_only:e="0",innodb_read_only:n="0"}=t[0]??{};if(Rp(e)||Rp(n))throw Object.
assign(new Error("the server is read-only"),{code:"ER_READ_ONLY_MODE"});return t}var wi=class{#e;#t=new WeakMap;constructor(e){this.#e=Symbol.for(`${e}.${P}`)}getOrCreate(e,n){let r=this.#t.get(e);if(r)
return r;let o=Object.getOwnPropertyDescriptor(e,this.#e)?.value;if(o?.owner===e)return o.state;let s=n();return this.#t.
set(e,s),this.#n({owner:e,state:s}),s}#n(e){try{Object.defineProperty(e.owner,this.#e,{value:e,configurable:!0})}catch{}}};var tR={rowsAsArray:!1,nestTables:!1,typeCast:t=>new TextDecoder("utf-8",{ignoreBOM:!0}).decode(t.buffer()??void 0)},nR=151,
rR=new wi("holdfast.mysql2Driver");function Tp(t){let e=[t,Object(t).pool].find(n=>_e(n)("getConnection","promise","esca\
peId"));if(e)return rR.getOrCreate(e,()=>new Kc(e))}var Kc=class{database;connections;#e;#t;#n=new WeakSet;#r;#o=new WeakSet;#s=0;constructor(e){
let{connectionConfig:n,connectionLimit:r}=e.config,o=r>0&&r<1/0;this.database=n.database,this.connections=r||10,this.#e=
e,this.#t=o?r:nR,e.on("connection",s=>this.#o.add(s)),e.on("release",s=>{s===this.#r?this.#n.add(s):this.#n.delete(s)}),
e.on("enqueue",()=>{this.#n=new WeakSet})}checkOut(){return new Promise((e,n)=>{this.#e.getConnection((r,o)=>{if(r)return n(
r);if(!this.#c(o))return e(this.#i(o));this.#a(o),e(this.checkOut())})})}#i(e){return{isUntouched:this.#n.delete(e),send:n=>new Promise(
(r,o)=>{e.query({sql:n,...tR},(s,i)=>s?o(s):r(i))}),release:n=>this.#l(e,n),replace:()=>this.#a(e)}}#a(e){!this.#c(e)&&(this.#o=
new WeakSet,this.#s=this.#t),this.#s--,e.destroy(),e.stream?.destroy()}#c(e){return this.#s>0&&!this.#o.has(e)}#l(e,{isClean:n}){
n&&(this.#r=e),e.release(),this.#r=void 0}};function or(t){return new E(`the client returned ${t} in an unexpected format`,{hint:"Give the locks a client that does \
not transform its results",retryAfter:1/0})}function Xt(t){if(!Array.isArray(t))throw or("a result");return t}function xt(t,...e){
let n=Object(t),r=e.map(o=>Object.hasOwn(n,o)?o:Object.keys(n).find(s=>s.toLowerCase()===o));if(r.every(o=>o!==void 0))return r.
map(o=>n[o]);if(Array.isArray(t)&&t.length>=e.length)return t.slice(0,e.length);throw or("a row")}function no(t){if(typeof t==
"object"||!/^-?\d+$/.test(String(t)))throw or("a number");return Number(t)}function oR(t){let e=n=>Array.isArray(n)&&typeof n[0]==
"string"&&Number.isFinite(n[1]);try{let n=typeof t=="string"&&t.startsWith("{")&&JSON.parse(t);if(n&&Object.values(n).every(
e))return n}catch{}throw or("the state of a lock")}function Ei(t){let[e,n,r,o,s,i]=xt(t,"time","version","revision","fen\
ce","state","applied");return{time:no(e),version:no(n),reservedAt:no(r),fence:no(o),lives:Number(t.lives),state:oR(s),isApplied:no(
i)===1}}function Op(t,e){if(t.length!==e)throw or("a row");return t.map(Ei)}function xp(t){if(t===void 0)return"conflict";
let[e]=xt(t,"outcome");if(e==="guarded")return"blocked";if(e==="written"||e==="conflict")return e;throw or("the outcome \
of a write")}var Cp="this role USAGE on the schema, and SELECT, INSERT, UPDATE and DELETE on the lock table",Ap="Check the database n\
ame and the pooler's settings",sR=[[/^28\w+ .*pg_hba/,"Enable TLS in the client if the server requires it, or check the \
username and pg_hba.conf"],[/^28\w+ |SASL/,ee.login],[/^3D000/,"Check the database name"],[/^42501 .*row-level/,"Create \
a policy that gives only this role access to every row of the lock table"],[/^42501 .*permission denied for database/,"G\
rant this role CONNECT on the database"],[/^42501/,`Grant ${Cp}`],[/^42703/,ee.otherTable],[/^22P05/,"Use only character\
s from the database's encoding in lock names"],[/^HF005/,"Connect only to the coordinator"],[/^54000/,Kn,"too-large"],[/after calling end|^CONNECTION_ENDED/,
ee.closed],[/^25006/,"Connect to the primary, because a replica cannot grant locks","transient"],[/^53300/,ee.connections,
"transient"],[/^08P01 no such database/,Ap,"permanent"],[/^08P01 (no such user|.*authentication failed)/i,ee.login,"perm\
anent"],[/^08P01 SSL required/,"Enable TLS in the client","permanent"],[/^08P01 unsupported startup|^(42704|22023|55P02) .*parameter/,
"Check the connection parameters","permanent"],...fi,[/^08P01 bouncer config error/,Ap,"transient"],[/tenant.*user.*not found/i,
ee.login,"transient"],[/^(23505|3F000|42P0[135]) |^0A000 .*(cached plan|during recovery)/,"Try again later","transient"],
[/^(0A|2[23]|3F|42|54)\w{3} /,Yt("PostgreSQL"),"permanent"]],iR={HF003:"on each subscriber first, and then here",42501:"\
as a role that has permission"},Qc=t=>/^(?!08)\d\w{4}$/.test(C(t)),vp={isRejection:t=>Qc(t)&&!C(t).startsWith("57P"),isBusy:t=>/^(40001|40P01)$/.
test(C(t)),isMissing:t=>/^(42P01|3F000)$/.test(C(t)),isWriteRefused:t=>/^(25006|42501)$/.test(C(t)),isCreatedByAnother:t=>/^(23505|42P06|42P07|42710)$/.
test(C(t)),creationRefusal(t,e){let n=iR[C(t)];if(n)return x(I(t),`Create the lock table ${n}:

${e}
Then grant ${Cp}`)},explain:t=>nr(t,sR)};function _p(t){try{return/^(25P03|CONNECTION_CLOSED|DRIVER\.NOT_CONNECTED) |is not queryable/.
test(Ot(t))}catch{return!1}}var aR=`SELECT query AS text, (extract(epoch FROM now() - query_start) * 1000)::text AS age,
  coalesce(wait_event, 'CPU') AS event
FROM pg_stat_activity
WHERE datname = current_database() AND state = 'active' AND wait_event_type IS DISTINCT FROM 'Client'`,cR=80,lR=1e3,uR=1e3,
dR=/^(42|0A)/;function mR(t,e){return Qc(t)?!1:ue(t)?e>=uR:!0}var bi=class{#e;#t=new Map;query;constructor(e,n){this.#e=
e,this.query=to(n,(r,o)=>this.#n(r,o))}async#n(e,n){let[r]=n;this.#t.size&&(await this.#r(),this.#o(r));let o=performance.
now();try{return await this.#e(e,n)}catch(s){let i=performance.now();throw mR(s,i-o)&&this.#t.set({text:e,key:r,sentAt:o,
failedAt:i},""),s}}async#r(){let e=[...this.#t.keys()],n=performance.now(),r=await this.#e(aR,[]).catch(s=>dR.test(C(s))?
[]:Promise.reject(s)),o=Xt(r).map(s=>xt(s,"text","age","event").map(String));for(let s of e){let[i,a]=[n-s.failedAt,performance.
now()-s.sentAt+lR],c=s.text.slice(0,cR),[,,l]=o.find(([u="",d])=>u.includes(c)&&Number(d)>=i&&Number(d)<=a)??[];l?this.#t.
set(s,l):this.#t.delete(s)}}#o(e){let n=new Set([...this.#t.keys()].map(o=>o.key));if(n.size<2&&!n.has(e))return;let r=[
...this.#t.values()].find(Boolean)??"unknown";throw new E(`earlier statements timed out and are still running (wait even\
t: ${r})`,{hint:"Check the database's synchronous standbys and disk, and look for a transaction that has locked the lock\
 table"})}};var ki=Symbol.for("holdfast.ignoresErrors"),fR=Object.assign(()=>{},{[ki]:!0});function zt(t){let e=_e(t);if(!e("off"))return;
let n=t,o=(e("listeners")?n.listeners("error"):[]).find(s=>ki in s)??fR;n.off("error",o).on("error",o)}function Lp(t){if(ki in
t.emit)return;let e=t.emit.bind(t);function n(r,...o){try{return e(r,...o)}catch(s){if(!["error","errorMessage","end"].includes(
r))throw s;return!0}}t.emit=Object.assign(n,{[ki]:!0})}var Vc="holdfast:echo",pR=1500,hR=6e5,Ri="LISTEN receives no notifications on this connection",yR="Behind a transaction \
pooler, pass { wakeups: false } or connect the locks directly to PostgreSQL";function Pp(t,e){return Np(t,e,({onMessage:n,
onEnded:r})=>{let o=new t.Client(t.options);o.on("notification",({channel:a,payload:c})=>n(a,c)),o.on("error",r),o.on("e\
nd",()=>r(new Error("the connection was closed")));let s=o.connect().then(()=>o.unref?.()),i=a=>c=>(s=s.then(()=>o.query(
`${a} "${c.replaceAll('"','""')}"`)),s);return{opened:s,subscribe:i("LISTEN"),unsubscribe:i("UNLISTEN"),close:()=>{o.end().
catch(()=>{})}}})}function Ip(t,e){return Np(t,e,({onMessage:n})=>{let r=new Map;async function o(s){let i=r.get(s);r.delete(
s),await(await i)?.unlisten()}return{opened:Promise.resolve(),subscribe(s){let i=!1;function a(){i&&n(s,""),i=!0}let c=t.
listen(s,l=>n(s,l),a);return r.set(s,c),c},unsubscribe:o,close:()=>{Promise.allSettled([...r.keys()].map(o))}}})}function Np(t,e,n){
let r=0;return Qs(t,({onMessage:s,onEnded:i})=>{if(Date.now()<r)throw new Error(Ri);let a=()=>{},c=new Promise(d=>{a=d}),
l=n({onEnded:i,onMessage(d,m){d!==Vc?s(d,m):m&&a()}});async function u(){await l.opened,await l.subscribe(Vc),await e(`N\
OTIFY "${Vc}", 'echo'`,[]),await $(c,pR).catch(()=>{throw r=Date.now()+hR,new Error(Ri)})}return{...l,opened:u(),close(){
a(),l.close()}}},{isRefusal:s=>s===Ri,hintFor:s=>s===Ri?yR:"Check that PostgreSQL accepts another connection from this h\
ost"})}var Dp=1e4,gR='Check that the database is running, and give the pool "pgOptions" from holdfast/database. Without their "\
connectionTimeoutMillis", it can stay stuck after a failover',wR=/26000|42P05|0A000/,Mp=t=>Object(t).rows??t;function qp(t){
zt(t);let e=new Map,n=t.options?.query_timeout??Dp,r=async(a,c)=>{if(e&&!e.has(a)){let l=[...a].reduce((u,d)=>(u*31+d.charCodeAt(
0))%281474976710656,0);e.set(a,`holdfast_${l.toString(36)}`)}try{return(await t.query({name:e?.get(a),text:a,values:c,query_timeout:n})).
rows}catch(l){if(!wR.test(C(l)))throw l;return e=void 0,(await t.query({text:a,values:c,query_timeout:n})).rows}},o=t.options?.
max,{query:s}=new bi(r,o??1/0),i=t.options?.connectionTimeoutMillis?void 0:gR;return{dialect:"postgres",query:s,sharesProcess:!0,
connections:o,advice:i,wakeups:Pp(t,s)}}function Fp(t){return{dialect:"postgres",query:yi(Si(t).query),sharesProcess:!0}}
function $p(t){let e=async(r,o)=>{try{return await t.unsafe(r,o,{prepare:o.length>0})}catch(s){throw ue(s)&&await new Promise(
i=>setTimeout(i,1)),s}},n=t.listen&&Ip(t,e);return{dialect:"postgres",query:e,sharesProcess:!0,connections:t.options?.max,
wakeups:n}}function Up(t){return{dialect:"postgres",query:(n,r)=>Qr(Dp,o=>t.query(Xr(n),r,{fetchOptions:{...Xs(),signal:o}}).
then(Mp))}}function Hp(t){return{dialect:"postgres",query:gi(Si(t).query)}}function Wp(t){let e="createQueryRunner"in t?
t:t.manager?.dataSource??t.manager?.connection;if(!e||!/postgres/.test(e.options.type))throw new TypeError(`database() s\
upports TypeORM only with PostgreSQL. For SQLite, ${tr}.`);return{dialect:"postgres",query:async(r,o)=>{let s=e.createQueryRunner();
return s.query(r,o).finally(()=>s.release())},sharesProcess:!0,connections:e.options.poolSize??10}}function Si(t){return zt(
t),{dialect:"postgres",query:tt(t,async(n,r)=>Mp(await t.query(n,r)))}}var Yc=({reservedAt:t})=>Math.abs(t),jp=({reservedAt:t})=>t<0;function Bp(t){if(t.reservedAt===0)return!1;let e=t.time/1e3-
Yc(t);return Math.abs(e)<1e3}var sr="holdfast_locks",Gp="holdfast.locks";var bR={1:"SQLITE_ERROR",11:"SQLITE_CORRUPT",13:"SQLITE_FULL",19:"SQLITE_CONSTRAINT",20:"SQLITE_MISMATCH",23:"SQLITE_AUT\
H"},Kp=/SQLITE_BUSY|database (table )?is locked/,kR=[[/file is not a database/,"Check the database name"],[/no such column/,
ee.otherTable],[/TOOBIG|too big/,Kn,"too-large"],[/readonly database/,"Open the file for writing"],[/database (connection )?is not open|CLIENT_CLOSED|Client is closed/,
ee.closed],[Kp,"Another connection is writing to this file. Keep its transactions short","transient"],[/D1 DB is overloaded/,
"Send fewer queries to this database","transient"],[/free tier daily/,"Wait until midnight UTC or upgrade to the paid pl\
an","permanent"],[Gn.pattern,Gn.hint,"permanent"],[/maximum (DB size|account storage)|\bSQLITE_FULL/,"Delete some data o\
r raise the storage limit","permanent"],...fi,[/^BLOCKED /,ee.quotas,"transient"],[/\b(SQLITE_(CONSTRAINT\w*|MISMATCH|AUTH)|SQL_(PARSE|INPUT)_ERROR)\b/,
Yt("SQLite"),"permanent"],[/\bSQLITE_ERROR\b/,Yt("SQLite"),"transient"],[/\bSQLITE_CORRUPT/,"If this persists, keep a co\
py of the database files, because a restore discards newer writes. Then restore a backup","transient"]],Xc=t=>Ot(t,bR[Object(
t).errcode%256]),Ti={isBusy:t=>Kp.test(Xc(t)),isMissing:t=>/no such table/.test(Xc(t)),explain:t=>nr(t,kR,Xc(t))};var ro="CAST((julianday('now') - 2440587.5) * 86400000 + 0.5 AS integer)",so=t=>`CAST(x'${rr(t)}' AS text)`;function Qp(t=sr){
if(!/^[a-z_][a-z\d_]*$/.test(t))throw new TypeError(`database(): table may only contain lowercase letters, digits and _,\
 but got ${hn(t)}.`);let e=`"${t}"`,n=[`CREATE TABLE IF NOT EXISTS ${e} (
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
u=`CAST(${ro} * 1000 AS text) AS time, ${l("version")}, ${l("revision")},
  ${l("fence")}, coalesce(state, '{}') AS state, 0 AS applied, ${l("lives")}`;return{errors:Ti,schema:`${n.join(`;
`)};
`,createSql:n,readSql:`SELECT ${u} FROM (SELECT 1) LEFT JOIN ${e} ON key = ?`,onPrimary:d=>d,reserve:d=>{let[m,f]=d==="p\
reempting"?["-","OR revision > 0"]:["",""];return`UPDATE ${e} SET revision = ${m}${ro}
WHERE key = ? AND (abs(${ro} - abs(revision)) >= ${1e3} ${f}) RETURNING ${u}`},write:(d,{from:m,version:f,fence:p,expires:h,
lives:y,state:g})=>{let b=!!m.version&&m.lives===y,O=[f,p,h,...b?[]:[y],JSON.stringify(g),d].map(String);return m.version?
[b?c:a,[...O,`${m.version}`,`${m.reservedAt}`]]:[s,O]},listSql:`SELECT key FROM ${e} WHERE instr(key, ?) = 1 AND expires\
 >= ${ro}`,sweepSql:`DELETE FROM ${e} WHERE key IN (SELECT key FROM ${e} WHERE lives < ${ro} LIMIT 100)`,guard:({keys:d,
fence:m})=>`INSERT INTO ${e} (key, ${r})
SELECT '', 0, 0, 0, 0, 0, '' FROM (SELECT 1 UNION ALL SELECT 2) WHERE ${d.length} >
(SELECT count(*) FROM ${e} WHERE key IN (${d.map(so).join(", ")}) AND fence = ${m})`}}var io=t=>t.startsWith("SELECT"),ir=t=>({dialect:"sqlite",query:gi(t),sharesProcess:!0});function Oi(t,e){let n=t.prepare(
e);if(!Object(n).then)return n;throw Promise.resolve(n).catch(()=>{}),x("this client prepares statements asynchronously",
`For libSQL, use @libsql/client. Otherwise, ${tr}`)}var xi=(t,[...e])=>t.replace(/\?/g,()=>so(e.shift()));async function Ai(t,e){
return await zc(t,e,"changes() > 0")?[{outcome:"written"}]:[]}async function zc(t,e,n){try{return await t(`${e}; SELECT \
abs((1 << 63) + (${n}))`),!0}catch(r){if(/integer overflow/.test(`${r}`))return!1;throw r}}function Vp(t){return{dialect:"sqlite",query:async(n,r)=>{try{return await t(Xr(n),r)}catch(o){if(ue(o)||T(o).situation===
"rate-limited")throw o;return t(Xr(n),r)}}}}function RR(t){try{t.finalize?.()}catch{}}function Yp(t){let e="unsafeHandle"in
t;return ir(tt(t,(n,r)=>{let o=Oi(t,n);try{return r.length?o.all(...r):[o.run()]}catch(s){throw e&&RR(o),s}}))}function Xp(t){
return ir(tt(t,(e,n)=>t.all(e,n)))}function zp(t){let e=Vp((n,r)=>t.all(n,r));return{...e,query:tt(t,e.query)}}function Jp(t){
return Vp(async(e,n)=>(await t.execute({sql:e,args:n})).rows)}function Jc(t){let e=(n,r)=>t.prepare(n).bind(...r);return{
dialect:"sqlite",isBinding:!0,query:async(n,r)=>(await e(n,r).all()).results}}function Zp(t){let{query:e}=Jc(t);async function n(r,o){
let[s]=/"\w+"/.exec(r)??[],i=[t.prepare(`DELETE FROM ${s} WHERE 0`),t.prepare(r).bind(...o)];return(await t.batch(i))[1]?.
results}return{dialect:"sqlite",isBinding:!0,query:(r,o)=>(io(r)?n:e)(r,o)}}function eh(t){async function e(n){try{return await t.
unsafe(`BEGIN; COMMIT; ${n}`)}catch(r){throw/within a transaction/.test(`${r}`)?jc():r}}return ir(async(n,r)=>io(n)?(await e(
"SELECT 1"),t.unsafe(n,r)):Ai(e,xi(n,r)))}var th="SELECT count(*) FROM sqlite_master";function nh(t){async function e(n,r){await t.executeMultiple(th);try{return(await t.
execute({sql:n,args:r})).rows}catch(o){throw Ti.isBusy(o)&&await t.reconnect?.(),o}}return oh(t,e,n=>t.executeMultiple(n))}
function rh(t){function e(o){if(!t.open)throw new Error("the database is not open");try{return o()}finally{t.inTransaction&&
t.exec("ROLLBACK")}}let n=tt(t,(o,s)=>e(()=>{let i=Oi(t,o);return t.exec(`BEGIN; ${th}`),i.all(...s)})),r=tt(t,o=>e(()=>t.
exec(o)));return oh(t,n,o=>r(o,[]))}function oh(t,e,n){let r;return ir(yi(async(o,s)=>(r??=await TR(t,e,n),io(o)?(r&&await t.
sync?.(),e(o,s)):Ai(n,`BEGIN IMMEDIATE; ${xi(o,s)}; COMMIT`))))}async function TR(t,e,n){try{if(!t.sync)return!1;await t.
sync()}catch(s){if(/sync.{0,4}not.?supported/i.test(`${s}`))return!1;throw s}let r="SELECT file FROM pragma_database_lis\
t WHERE name = 'main'",[o]=await e(r,[]);if(await zc(n,"BEGIN IMMEDIATE; COMMIT",`(${r}) <> ${so(o.file)}`))return!0;throw x(
"this embedded replica is in offline mode, so it writes to its own copy",'Give the locks a client for the primary: creat\
eClient({ url: "libsql://\u2026" })')}var sh="createPool({ ...mysql2Options, uri }) from mysql2",ao=`Give the locks a client of their own, such as new Pool({ \
...pgOptions, connectionString }) from pg, or ${sh}`,OR=`supports MySQL only through a mysql2 pool. Pass ${sh}, or Drizz\
le's db.$client if it is one`;function ih(t){let e=Tp(t);if(e)return Sp(e);let n=xR(t);if(n)throw new TypeError(`databas\
e() ${n}.`);let r=t,o=_e(t),{protocol:s,options:i}=Object(t);if(o("prepare","syncUntil"))return rh(r);if(o("executeMulti\
ple")&&s==="file")return nh(r);if(o("prepare","all","batch"))return o("reconnect")?zp(r):Xp(r);if(o("prepare","batch","g\
etBookmark"))return Zp(r);if(o("prepare","batch")&&!o("pragma"))return Jc(r);if(o("prepare"))return Yp(r);if(o("execute",
"batch"))return Jp(r);if(o("begin","unsafe"))return i?.adapter==="sqlite"?eh(r):$p(r);if(o("query","createQueryBuilder"))
return Wp(r);if(o("query","Client"))return qp(r);if(o("query","escapeLiteral"))return Fp(r);if(o("query","unsafe","trans\
action"))return Up(r);if(o("query","execProtocol"))return Hp(r);if(o("query"))return Si(r);throw new TypeError(`database\
() expects a supported PostgreSQL, MySQL or SQLite client. ${ao}.`)}function xR(t){let e=_e(t);if(t===void 0)return"got \
undefined instead of a client. In a Worker, check the name of the D1 binding";if(typeof t=="string")return`expects a Pos\
tgreSQL, MySQL or SQLite client, not a URL. ${ao}`;let{adapter:n,type:r}=Object(Object(t).options);if(e("escapeId")||e("\
getConnection","of")||/mysql|mariadb/.test(n??r))return OR;if(e("collection"))return'does not support MongoDB. Use mongo\
db() from "holdfast/mongodb"';if(e("authenticate"))return`does not support Sequelize. ${ao}`;if(e("parallelize")||e("get\
DatabaseInstance"))return`does not support the sqlite3 package. Instead, ${tr}`;if(e("prepare","push","pull"))return"doe\
s not support @tursodatabase/sync, which writes to a local copy. Use @tursodatabase/serverless";if(e("prepare","pragma",
"sync")&&!e("syncUntil"))return"does not support this version of libsql, which can lose a lock once the file has been bu\
sy. Upgrade to 0.5 or later";if(e("savepoint")||e("rollback")||e("release")||e("prepare","all","batch")&&!e("close"))return`\
does not accept a transaction or a pooled connection. ${ao}`;if(e("select")||e("selectFrom")||e("$transaction")||hi(t))return`\
does not accept a query builder, which is only for store.transaction(). ${ao}`}var Le=t=>t.replace(/[%\0]/g,encodeURIComponent),ah=t=>t.replace(/%(25|00)/g,decodeURIComponent);function Zc(t){let e=Lu(t);if(typeof t?.release!="function"&&R("lease",t,"a lease from request, acquire or restore"),!e)
throw new w(`This lease was created by another version of holdfast. ${ye}.`);if(e.isOfQuorum)throw new w("A quorum lease\
 cannot be guarded. Acquire the lock in this database alone.",{lockName:t.name});let{isShared:n,limit:r}=ie(e.token);if(n&&
r<1/0)throw new w('A lease with a "limit" cannot be guarded. Acquire the lock exclusively, or with mode: "shared" and no\
 limit.',{lockName:t.name});let{name:o,names:s=[o],fence:i}=t,a=e.keys.lock.slice(0,-e.keys.name.length);return{keys:s.map(
c=>Le(a+c)).sort(),name:o,names:s,fence:i,ttl:e.ttl}}var mh="TIMESTAMPDIFF(MICROSECOND, '1970-01-01', coalesce(UTC_TIMESTAMP(6), NOW()))",Ci=`(${mh} DIV 1000)`,vi="UNHEX(SHA\
2(?, 256))",ch="/*M! SET STATEMENT max_statement_time = 5 FOR */ SELECT /*+ MAX_EXECUTION_TIME(5000) */",lh="LIMIT 42949\
67295",uh=t=>`\`${t.replaceAll("`","``")}\``,dh=t=>`CREATE TABLE IF NOT EXISTS ${t} (
  id binary(32) PRIMARY KEY,
  name longblob NOT NULL,
  version bigint NOT NULL,
  revision bigint NOT NULL,
  fence bigint NOT NULL,
  expires bigint NOT NULL,
  lives bigint NOT NULL,
  state longblob NOT NULL,
  INDEX (lives)
) ENGINE = InnoDB`;function fh(t=sr,e){if(!/^([a-z_][a-z\d_]*\.)?[a-z_][a-z\d_]*$/.test(t))throw new TypeError(`database\
(): table must be "table" or "database.table" in lowercase, but got ${hn(t)}.`);let n=t.split(".").map(uh).join("."),r=e&&
!t.includes(".")?`${uh(e)}.${n}`:n;return{errors:Ep,mustReadFirst:!0,schema:`${dh(n)};
`,createSql:[dh(r)],readSql:`${ch} ${mh} AS time, coalesce(version, 0) AS version, coalesce(revision, 0) AS revision,
  coalesce(fence, 0) AS fence, coalesce(state, '{}') AS state, 0 AS applied
FROM (SELECT 1) AS one LEFT JOIN ${r} ON id = ${vi} ${lh}`,listSql:`SELECT name AS \`key\` FROM ${r} WHERE instr(name, ?\
) = 1 AND expires >= ${Ci} ${lh}`,onPrimary:o=>o.startsWith(ch)?`${o.replace(`
FROM`,`, @@read_only AS read_only, @@innodb_read_only AS innodb_read_only
FROM`)} FOR UPDATE`:o,reserve:o=>{let[s,i]=o==="preempting"?["-","OR revision > 0"]:["",""];return`UPDATE ${r} SET revis\
ion = ${s}${Ci}
WHERE id = ${vi} AND (abs(${Ci} - abs(revision)) >= ${1e3} ${i})`},write:(o,{from:s,version:i,fence:a,expires:c,lives:l,
state:u})=>{let d=`SET version = ${i}, revision = 0, fence = ${a}, expires = ${c}, lives = ${l}, state = ?`,m=JSON.stringify(
u);if(!s.version)return[`INSERT INTO ${r} ${d}, id = ${vi}, name = ?`,[m,o,o]];let f=`version = ${s.version} AND revisio\
n = ${s.reservedAt}`;return[`UPDATE ${r} ${d} WHERE id = ${vi} AND ${f}`,[m,o]]},sweepSql:`DELETE FROM ${r} WHERE lives \
< ${Ci} ORDER BY lives, id LIMIT 100`,guard({name:o}){throw new w("Guarded transactions are not supported in MySQL. Comp\
are lease.fence in your own UPDATE instead.",{lockName:o})}}}var nt="",At="receipts:",AR=(t="")=>fn(t)?"":Ue(t),Ct=class{queueSlack=100;receiptLists={get:()=>this.#m(At)?.value??"",
set:(e,n)=>this.#f(n)};now;#e;#t;#n;#r;#o;#s;#i=[];#a;#c={};#l=new Map;constructor(e,n,r){this.#e=e,this.#t=n,this.#r=n.
time,this.now=Math.floor(n.time/1e3),this.#n=r??this.now,this.#o=n.fence,this.#s=new Map(Object.entries(n.state));let o=this.#s.
get(K);if(o){let[s,i]=o;this.#s.set(K,[s,Math.max(i,this.now)])}}get isChanged(){return this.#h(),!!this.#a}touch(){this.#a!==
"grant"&&(this.#a="durable")}get isHeld(){return!!this.#m(nt)}run(e){let n=this.#d(),r=e(this),o=this.#d(),s=o.fence>n.fence,
i=!!o.holder&&o.holder!==n.holder;return(s||i)&&(this.#a="grant",this.#o=s?o.fence:0),{reply:r}}runUnlessItGrants(e,n={}){
this.#h();let r=this.#u();this.#c=n;let o=this.run(e);if(this.#h(),this.#c={},this.#a!=="grant")return o;r()}#u(){let e=new Map(
this.#s),n=[...this.#i],r=this.#a,o=this.#o;return()=>{this.#s=e,this.#i=n,this.#a=r,this.#o=o}}change(){this.#h();let e=[
...this.#s].filter(([r])=>this.#m(r)),n=e.map(([r,[o,s]])=>s);return{from:this.#t,version:Math.max(this.#t.version+1,this.#r),
fence:this.#o,expires:this.#m(nt)?.expires??0,lives:Math.ceil(Math.max(this.now,...n)/36e5)*36e5,state:Object.fromEntries(
e),kind:this.#a??"lazy",messages:this.#i}}#d(){return{holder:AR(this.#m(nt)?.value),fence:Number(j(this.#m(K)?.value).lastFence)}}#m(e){
let n=this.#c[e]??this.#s.get(e);if(!n)return;let[r,o]=n;return this.now<=o?{value:r,expires:o}:void 0}#f(e){this.#s.delete(
At),this.#s=new Map([[At,[e,this.#n+J]],...this.#s]),this.#a??="lazy"}#p(e){return e?.slice(0,-this.#e.length)??"none"}time(){
return this.#r++}get(e){return this.#m(this.#p(e))?.value}set(e,n,r){if(this.get(e)===n&&this.pttl(e)===r)return;let o=this.#p(
e);this.#s.set(o,[n,this.now+r]),o!==se&&this.touch(),this.#a??="lazy"}getSorted(e){let n=this.#l.get(e)??{value:new Rt(
this.get(e))};return this.#l.set(e,n),n.value}setSorted(e,n,r){this.#l.set(e,{value:n,px:r})}#h(){let e=[...this.#l];this.#l.
clear();for(let[n,{value:r,px:o}]of e)o!==void 0&&this.set(n,JSON.stringify(r),o)}delete(e){this.#l.delete(e),this.#s.delete(
this.#p(e))&&(this.#a??="lazy")}pttl(e){let n=this.#m(this.#p(e));return this.#l.get(e)?.px??(n?n.expires-this.now:-2)}prolong(e,n){
let r=this.get(e);r!==void 0&&n>this.pttl(e)&&this.set(e,r,n)}keys(){return[...this.#s.keys()].filter(e=>this.#m(e)).map(
e=>e+this.#e)}publish(e,n){this.#i.push([e,n]),this.#a??="lazy"}};var ph=t=>`starts_with(${t}, '{"${At}":')`,_i=t=>`CASE WHEN ${ph(t)} THEN split_part(split_part(${t}, ']', 1), ',', 2)::\
bigint ELSE 0 END`,el=t=>`CASE WHEN ${ph(t)} THEN substr(${t}, strpos(${t}, ']') + 1) ELSE ',' || substr(${t}, 2) END`,hh=(t,e)=>`\
CASE WHEN ${_i(t)} >= ${e} THEN split_part(${t}, ']', 1) || '],' ELSE '{' END`,tl=t=>`${t} + ${J}`;function yh(t,e,n){let r=`\
CASE WHEN ${_i(t)} >= ${n} THEN split_part(${t}, '"', 4) ELSE '' END`,o=`left(${e} || (${n})::text || ${r}, ${Or})`;return`\
format('{"${At}":["%s",%s]', ${o}, ${tl(n)})`}var lo="(extract(epoch FROM greatest(now(), clock_timestamp())) * 1000000)::bigint",Jt="floor(extract(epoch FROM greates\
t(now(), statement_timestamp())) * 1000)::bigint",Zt="version, revision, fence, expires, lives, state",en=(t,e="false")=>`${t}\
::text AS time, coalesce(version, 0)::text AS version, coalesce(revision, 0)::text AS revision,
  coalesce(fence, 0)::text AS fence, coalesce(state, '{}') AS state, (${e})::int::text AS applied`,ar=t=>`abs(${t} - abs\
(revision)) < ${1e3}`,uo="set_config('synchronous_commit', 'off', true)",mo="CASE WHEN current_setting('synchronous_comm\
it') = 'off' THEN set_config('synchronous_commit', 'on', true) END",nl=1752132708,CR=t=>`holdfast ${t} `,tn=({name:t},e)=>`\
hashtextextended('${CR(t)}' || ${e}, 0)`,vR=t=>`\\u${t.charCodeAt(0).toString(16).padStart(4,"0")}`,cr=t=>JSON.stringify(
t).replace(/[^\0-~].{0,4096}/gs,e=>e.replace(/[^\0-~]/g,vR)),gh="has_table_privilege(to_regclass('pg_catalog.pg_dist_loc\
al_group'), 'SELECT')",wh="EXISTS (SELECT FROM pg_catalog.pg_dist_local_group WHERE groupid <> 0)";var rl=t=>Array.from({length:t},(e,n)=>n+1);function ol(t){return{values:rl(t).map(n=>`$${n}::text`),join:"",columns:"",
order:"",mayWrite:()=>"true"}}function Eh(t){let e=rl(t).map(r=>`value_${r}`),n=rl(t).map(r=>`(SELECT $${r}::text::text[\
])`);return{values:e,join:`CROSS JOIN unnest(${n.join(", ")}) WITH ORDINALITY AS steps (${e.join(", ")}, place)`,columns:"\
steps.*,",order:"ORDER BY place",mayWrite:r=>`EXISTS (SELECT FROM ${r} AS own WHERE own.key = value_1 FOR NO KEY UPDATE \
SKIP LOCKED)`}}function bh(t){return e=>{let n=e.map(([,o])=>o),r=n[0].map((o,s)=>_R(n.map(i=>i[s])));return[t,r]}}function _R(t){
return`{${t.map(e=>`"${e.replace(/["\\]/g,"\\$&")}"`).join(",")}}`}var LR=`^,"${K}":[[]"[0-9]{${we}}[+][^"]*",[0-9]+]}$`,PR=500,IR=4,sl=t=>`(${t} + ${3599999}) / ${36e5} * ${36e5}`,il=`(S\
ELECT ${lo} AS time OFFSET 0)`,NR=5,kh=3;function DR(t,e){let{quotedName:n}=t,[r="",o,s]=e.values,[i,a]=e.values.slice(3).
map(c=>`${c}::bigint`);return`WITH seen AS (
  SELECT ${e.columns} time, time / 1000 AS now, version, revision, fence, state, entries,
    split_part(coalesce(entries, ''), '"', ${IR}) AS record
  FROM ${il} AS clock ${e.join} LEFT JOIN ${n} AS stored ON key = ${r},
    LATERAL (SELECT ${el("state")} AS entries) AS parts),
acquired AS (
  INSERT INTO ${n} AS stored (key, ${Zt})
  SELECT ${r}, time, 0, time, now + ${i}, ${sl(`greatest(now + ${a}, ${_i("state")})`)},
    ${hh("state","now")} || format('"${K}":["%s+%s%s",%s],"":[%s,%s]}',
      time, ${s}, translate(substr(record, ${we+1}, ${Ee}), '+', '.'), now + ${a},
      ${o}, now + ${i})
  FROM seen
  WHERE CASE
    WHEN ${ar("now")} OR left(entries, ${PR}) !~ '${LR}' THEN false
    WHEN time <= greatest(version, ('0' || left(record, ${we}))::bigint) THEN false
    WHEN strpos(record, ${s}) > 0 THEN false
    WHEN version IS NOT NULL AND NOT ${e.mayWrite(n)} THEN false
    ELSE pg_try_advisory_xact_lock(${tn(t,r)}) END
  ON CONFLICT (key) DO UPDATE SET (${Zt}) = (${Zt.replace(/\w+/g,"excluded.$&")})
    WHERE (stored.version, stored.revision) = (SELECT version, revision FROM seen WHERE ${r} = excluded.key)
  RETURNING key, ${mo})
SELECT ${en("time",`EXISTS (SELECT FROM acquired WHERE acquired.key = ${r})`)} FROM seen ${e.order}`}function Rh({quotedName:t},e){
let[n,r,o]=e.values,s=`format(',"":[%s,%s]', ${r}, expires)`,i=o?`lives = greatest(lives, ${sl(tl("now"))}),
    state = ${yh("state",o,"now")} || replace(${el("state")}, ${s}, '')`:`state = replace(state, ${s}, '')`;return`WITH \
clock AS (
  SELECT ${e.columns} time, time / 1000 AS now FROM ${il} AS once ${e.join}),
released AS (
  UPDATE ${t} AS stored
  SET version = greatest(version + 1, time), revision = 0, expires = 0, ${i}
  FROM clock
  WHERE key = ${n} AND CASE WHEN NOT ${ar("now")}
    AND expires >= now AND strpos(state, ${s}) > 0 AND strpos(state, '"${se}":') = 0
    THEN ${e.mayWrite(t)} END
  RETURNING key, ${uo})
SELECT ${en("time",`EXISTS (SELECT FROM released WHERE released.key = ${n})`)}
FROM clock LEFT JOIN ${t} AS stored ON key = ${n} ${e.order}`}function MR({quotedName:t}){let e="$2::text",n=r=>`format(\
'"":[%s,%s]', ${e}, ${r})`;return`WITH clock AS (
  SELECT time, time / 1000 AS now, time / 1000 + $3::text::bigint AS until FROM ${il} AS once),
extended AS (
  UPDATE ${t} AS stored
  SET version = greatest(version + 1, time), revision = 0, expires = until,
    lives = greatest(lives, ${sl("until")}),
    state = replace(state, ${n("expires")}, ${n("until")})
  FROM clock
  WHERE key = $1::text AND expires < until AND expires >= now AND strpos(state, ${n("expires")}) > 0
    AND (until - expires >= ${1e3} OR NOT ${ar("now")})
  RETURNING ${mo})
SELECT ${en("time","EXISTS (SELECT FROM extended)")} FROM clock LEFT JOIN ${t} AS stored ON key = $1::text`}function Sh(t){
let e=(s,i)=>({alone:s(t,ol(i)),combine:bh(s(t,Eh(i)))}),n=e(DR,NR),r=MR(t),o={withReceipt:e(Rh,kh),withoutReceipt:Rh(t,
ol(kh-1))};return(s,i)=>{let{name:a,args:c}=i;if(a==="acquire"||a==="queue-acquire")return qR(n,s,c);if(a==="extend")return FR(
r,s,c);if(a==="release"||a==="queue-release")return $R(o,s,i)}}function qR({alone:t,combine:e},n,r){let{token:o,ttl:s,recordTtl:i,
waited:a,wantsTimeLeft:c,address:l,entryTtl:u,fair:d,...m}={...W("acquire",r),...W("queue-acquire",r)};if(!i||a)return;let f=[
n,cr(o),L(o),s,i];return{statement:[t,f],group:"acquisitions",combine:e,reply:p=>k("granted",Number(s),`${p}`)}}function FR(t,e,n){
let{token:r,ttl:o,...s}=W("extend",n);if(o)return{statement:[t,[e,cr(r),o]],reply:()=>k("held",Number(o))}}function $R(t,e,{
name:n,keys:r,args:o}){let{token:s,keepFor:i,recordTtl:a,address:c,nextToken:l,nextTtl:u,receiptMode:d,...m}={...W("queu\
e-release",o),...n==="release"&&W("release",o)};if(i!=="0"||Nt(s))return;let f=[e,cr(s)];if(!d)return{statement:[t.withoutReceipt,
f],reply:()=>k("freed")};let p=as(r.at(-1),r[0]),{alone:h,combine:y}=t.withReceipt;return{statement:[h,[...f,p]],group:"\
releases",combine:y,reply:()=>k("freed")}}var al="stalled:",UR=100,HR={token:"",recordTtl:"",address:""};async function Th(t,e,n){let{lock:r,steps:o,row:s,isReserved:i}=n,
a=new Ct(r,s);if(!i){s.version||await t.write(r,a.change());return}let{state:c=s.state,hasTerminated:l=!1}=a.isHeld?{}:await jR(
t,e,n),u=new Ct(r,{...s,state:c,fence:0}),d=l?void 0:o.map(({script:m})=>WR(u,r,m));return await t.write(r,u.change())===
"written"?d:void 0}function Oh({kind:t,state:e}){let{[al]:n,...r}=e;return t==="grant"?r:e}function WR(t,e,n){let r=t.runUnlessItGrants(
n);if(r)return r;let o=t.isHeld,s=t.runUnlessItGrants(n,o?{[se]:["",0]}:{[nt]:[".",t.now+UR]});if(o&&!t.isHeld){let i=new Tt(
t,[e,K+e,se+e],HR);i.wake(i.first())}return s??{error:BR()}}async function jR(t,e,{lock:n,row:r}){let o=Math.floor(r.time/
1e3),{[al]:s,...i}=r.state,a=JSON.parse(s?.[0]??"{}"),c={},l=!1;for(let u of await t.sendIfAllowed(e.blockers,[Le(n)])){
let[d="",m,f]=xt(u,"progress","stalled","ttl").map(String),p=a[d]??o-Number(m);c[d]=p,o-p>Number(f)&&(await t.sendIfAllowed(
e.terminate,[Le(n),d])).length&&(l=!0)}return Object.keys(c).length&&(i[al]=[JSON.stringify(c),o+48*36e5]),{state:i,hasTerminated:l}}
function BR(){return new E("the holder is in a guarded transaction",{hint:"It cannot start another one, so retry once it\
s open transactions have ended, or terminate their connections",kind:"blocked"})}var xh="HF002",cl="HF002",fo="25P02";function Ah(t){let{code:e,message:n}=Object(t);return e===fo?!0:typeof n=="string"&&
n.startsWith("Transaction query already complete")}function lr(){let t="This transaction has ended. Await every statemen\
t inside the callback and remove any COMMIT or ROLLBACK, or run the statements under the lock without transaction().";return Object.
assign(new Error(t),{code:cl})}function vt(t){return new Error("PostgreSQL rolled the transaction back because a stateme\
nt in it failed. Await every statement, and do not catch that error inside the callback. To continue after an error, run\
 that statement in a savepoint.",t)}var Ch="Throw an error to roll back, or use a savepoint to undo only some statements\
.";function vh(){return new Error(`A ROLLBACK in the callback undid the whole transaction, so nothing was committed. Pos\
tgreSQL ignores a nested BEGIN. ${Ch}`)}function _h(){return new Error(`A COMMIT or ROLLBACK in the callback's SQL ended\
 the guarded transaction, and what followed it ran unguarded. Some writes may be committed, so check them before you ret\
ry. Remove that statement, or run that SQL under the lock without transaction(). ${Ch} RESET ALL also causes this error,\
 but then everything was rolled back. Reset each setting by name instead.`)}function Lh(){return new Error("The callback\
 returned no promise, so the transaction was rolled back. With Knex, return the chain of statements, or await them in an\
 async callback.")}function Ph(t,e){return new Error(`The transaction lost its connection, probably because it was idle \
for the lease's TTL (${t} ms). Call slow services before the transaction, or increase "ttl".`,{cause:e})}var Ih="holdfast.guarded",Li=`SELECT current_setting('${Ih}')::int`,GR=`BEGIN EXECUTE 'DO ''BEGIN COMMIT; END'''; EXCEPT\
ION WHEN invalid_transaction_termination THEN inside = SQLERRM; END;
BEGIN COMMIT; EXCEPTION WHEN invalid_transaction_termination THEN here = SQLERRM; END;
IF here <> inside THEN
  RAISE USING ERRCODE = '${xh}', MESSAGE = 'No transaction is open on this connection. Run the guard in the transaction \
that it guards';
END IF;`,KR=`IF pg_is_in_recovery() THEN
  RAISE USING ERRCODE = '25006', MESSAGE = 'A transaction on a standby cannot be guarded. Run it on the primary';
END IF;`,QR=`FOREACH setting IN ARRAY ARRAY['idle_in_transaction_session_timeout', 'client_connection_check_interval'] L\
OOP
    EXIT WHEN version() LIKE '%emscripten%';
    BEGIN
      IF CAST(current_setting(setting) AS interval) NOT BETWEEN interval '1 ms' AND ttl * interval '1 ms' THEN
        PERFORM set_config(setting, ttl::text, true);
      END IF;
    EXCEPTION WHEN undefined_object OR invalid_parameter_value THEN NULL; END;
  END LOOP;`;function Nh(t){let{name:e,quotedName:n}=t,r=`FROM ${n} AS stored WHERE key = ANY (keys)`,o=`IF current_sett\
ing('transaction_isolation') <> 'read committed' THEN
    BEGIN PERFORM ${r} FOR SHARE; RAISE SQLSTATE 'HF100'; EXCEPTION WHEN SQLSTATE 'HF100' THEN NULL; END;
  END IF;`,s=`DO $holdfast$ DECLARE
lease json; keys text[]; ttl int; inside text; here text; setting text; seqscan text = current_setting('enable_seqscan')\
;
BEGIN
${GR}
${KR}
IF to_regclass('${n}') IS NULL THEN
  RAISE USING ERRCODE = '42P01', MESSAGE = 'The lock table ${e} does not exist. Check that this is the database of the l\
ocks, and that no migration tool dropped the table';
END IF;
PERFORM set_config('${Ih}', '1', true), set_config('enable_seqscan', 'off', true);
FOR lease IN SELECT convert_from(decode(split_part(part, ' ', 1), 'hex'), 'UTF8')
  FROM unnest((string_to_array(current_query(), '/*' || ' lease in ${e}: '))[2:]) AS part
LOOP
  keys = ARRAY(SELECT json_array_elements_text(lease->'keys'));
  ttl = lease->>'ttl';
  ${QR}
  PERFORM pg_try_advisory_xact_lock_shared(${nl}, ttl);
  PERFORM pg_advisory_xact_lock_shared(${tn(t,"key")}) FROM unnest(keys) AS key;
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
  LATERAL (SELECT min(objid::bigint) AS ttl ${i} AND objsubid = 2 AND classid = ${nl}) AS guard
WHERE session.datname = current_database() AND wait_event IN ('ClientRead', 'ClientWrite')
  AND (state = 'active' OR state LIKE 'idle in transaction%') AND ttl IS NOT NULL
  AND ${tn(t,"$1::text")} IN (SELECT (classid::bigint << 32) | objid::bigint ${i} AND objsubid = 1)
  AND NOT EXISTS (SELECT FROM ${n} WHERE key = $1::text AND expires >= ${Jt})`;return{guard({keys:c,names:l,fence:u,ttl:d}){
let m=`Lost lock ${pi(l)} in ${e}: another caller has claimed it, or the table was dropped`;return`${s}; /* lease in ${e}\
: ${rr(JSON.stringify({keys:c,fence:u,ttl:d,refusal:m}))} */`},blockers:a,terminate:`SELECT pg_terminate_backend(pid) FR\
OM (${a}) AS blocker WHERE progress = $2::text`}}function Dh(t=Gp){let[,e,n]=/^([a-z_][a-z\d_]{0,62})\.([a-z_][a-z\d_]{0,55})$/.exec(t)??[];if(!n)throw new TypeError(`da\
tabase(): table must be "schema.table" in lowercase, but got ${hn(t)}.`);let r=`"${e}"."${n}"`,o=`${r} (
  key text PRIMARY KEY,
  version bigint NOT NULL,
  revision bigint NOT NULL,
  fence bigint NOT NULL,
  expires bigint NOT NULL,
  lives bigint NOT NULL,
  state text NOT NULL
) WITH (fillfactor = 50)`,s=`CREATE INDEX ON ${r} (lives)`,i=u=>`WITH no_op AS (UPDATE ${r} SET revision = revision WHER\
E false) ${u}`,{guard:a,blockers:c,terminate:l}=Nh({name:t,quotedName:r});return{errors:vp,schema:`CREATE SCHEMA IF NOT \
EXISTS "${e}";
CREATE TABLE IF NOT EXISTS ${o};
DO E'BEGIN
  IF (SELECT count(*) FROM pg_index WHERE indrelid = ''${r}''::regclass) < 2
  THEN ${s}\\x3b END IF\\x3b
END';
`,createSql:[`DO $holdfast$ BEGIN
IF to_regclass('${r}') IS NOT NULL THEN RETURN; END IF;
IF ${gh} THEN
  IF ${wh} THEN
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
END $holdfast$`],readSql:`SELECT ${en(lo)} FROM (SELECT) AS one LEFT JOIN ${r} AS stored ON key = $1::text`,listSql:`SEL\
ECT key FROM ${r} WHERE starts_with(key, $1::text) AND expires >= (SELECT ${Jt})`,onPrimary:i,reserve:u=>{let[d,m]=u==="\
preempting"?["-","OR revision > 0"]:["",""];return`WITH reserved AS (UPDATE ${r} SET revision = ${d}${Jt}
  WHERE key = $1::text AND (NOT ${ar(Jt)} ${m}) RETURNING *)
SELECT ${en(lo)}, ${uo} FROM reserved`},write:VR({name:t,quotedName:r}),sweepSql:`DELETE FROM ${r} WHERE key IN (SELECT \
key FROM ${r} WHERE lives < ${Jt} LIMIT 100 FOR UPDATE SKIP LOCKED)`,fastPath:Sh({name:t,quotedName:r}),guard:a,whileBlocked:(u,d)=>Th(
u,{blockers:i(c),terminate:i(l)},d)}}function VR(t){let{quotedName:e}=t,n=(a,c)=>`WITH allowed AS (SELECT CASE
  WHEN $7::text <> 'grant' THEN true
  WHEN ${a} THEN pg_try_advisory_xact_lock(${tn(t,"$1::text")}) END AS ok),
written AS (${c} RETURNING 1)
SELECT CASE WHEN EXISTS (SELECT FROM written) THEN 'written' WHEN NOT ok THEN 'guarded' ELSE 'conflict' END AS outcome,
  (SELECT count(pg_notify(m->>0, m->>1)) FROM written, json_array_elements($8::text::json) AS m) AS messages,
  CASE WHEN $7::text = 'lazy' THEN ${uo} ELSE ${mo} END AS commit
FROM allowed`,r="$2::text::bigint, 0, $3::text::bigint, $4::text::bigint, $5::text::bigint, $6::text",o="key = $1::text \
AND version = $9::text::bigint AND revision = $10::text::bigint",s=n(`NOT EXISTS (SELECT FROM ${e} WHERE key = $1::text)`,
`INSERT INTO ${e} (key, ${Zt}) SELECT $1::text, ${r} FROM allowed WHERE ok ON CONFLICT DO NOTHING`),i=n(`EXISTS (SELECT \
FROM ${e} WHERE ${o})`,`UPDATE ${e} SET (${Zt}) = (${r}) WHERE ${o} AND (SELECT ok FROM allowed)`);return(a,c)=>{let{from:l,
version:u,fence:d,expires:m,lives:f,kind:p,messages:h}=c,y=Oh(c),g=[a,u,d,m,f,cr(y),p,JSON.stringify(h)].map(String);return l.
version?[i,[...g,`${l.version}`,`${l.reservedAt}`]]:[s,g]}}function ll(t,e=0,n=0){let r=Math.min(250,2**t),o=n>e?n-e:1/0;return Math.random()*Math.max(r,Math.min(8e3,o,4*t*(e-50)))}
function ur(t){return new Promise(e=>setTimeout(e,ll(t)))}async function Mh(t,e){let n,r=!1,o;function s(u){let{commit:d}=u;return u.commit=m=>{let f=d(m);return o??=f,f},n=e(u),
n.finally(()=>{r=!0})}async function i(){r||await bt()}let a=await t.transaction(s).finally(i),c=await o;if((r||c===void 0)&&
await n,c?.response?.command==="ROLLBACK")throw vt();return a}function qh(t){let{rollback:e}=t,n;return t.rollback=r=>(t.
isCompleted()||(n=r),e(r)),()=>n}var Fh=String.raw`(?:\s|/\*(?:(?!\*/)[^])*\*/|--.*(?:\n|$))*`,Uh=t=>new RegExp(`^${Fh}(?:${t})${Fh}$`,"i"),YR=Uh("commit"),
XR=Uh("(?:rollback|abort)(?: work| transaction)?;?"),dr=t=>YR.test(t),po=t=>XR.test(t),mr=class{#e="open";#t=!1;#n=!1;#r;get hasEnded(){
return this.#e==="ended"}async run(e){try{let n=await e();if(this.#r)throw this.#r.error;return n}finally{this.#t=!0}}allows(e){
return this.#e==="open"&&!dr(e)&&!po(e)}async intercept(e,n){if(this.#t)return this.#a(e);if(this.#e==="open")return dr(
e)?this.#o(n):this.#s(n);if(!dr(e)&&!po(e))throw this.refuse(e);return this.#i(n)}refuse(e){let n=lr();return e.includes(
Li)||(this.#r??={error:n}),n}async#o(e){try{let n=await this.#i(e);return n.command==="ROLLBACK"?this.#r={error:vt()}:this.#n=
!0,n}catch(n){throw this.#r={error:n},n}}#s(e){return this.#r={error:vh()},this.#i(e)}async#i(e){this.#e="ending";let n=await e();
return this.#e="ended",n}#a(e){if(po(e))return $h("ROLLBACK");if(dr(e)&&this.#n)return $h("COMMIT");throw lr()}};function $h(t){
return{command:t,rowCount:null,rows:[],fields:[]}}function Pi(t,e){function n(r,o){let s=Reflect.get(Object.hasOwn(e,o)?
e:t,o);return typeof s=="function"?s.bind(t):s}return new Proxy(t,{get:n})}var Ii=t=>({sql:t,parameters:[],queryId:{queryId:"holdfast"},query:{kind:"RawNode",sqlFragments:[t],parameters:[]}});async function Wh(t,e){
let n=new mr,r=t.getExecutor(),o=r.provideConnection.bind(r);return r.provideConnection=s=>o(i=>s(zR(i,n))),await o(ZR),
n.run(e)}function zR(t,e){let n=JR(t);function r(s,...i){return e.allows(s.sql)?n(s,...i):e.intercept(s.sql,()=>n(s,...i))}
function o(s,...i){if(!e.allows(s.sql))throw e.refuse(s.sql);return t.streamQuery(s,...i)}return Pi(t,{executeQuery:r,streamQuery:o})}
function JR(t){let e=0;return async(n,...r)=>{if(e>0&&dr(n.sql)){let s=await t.executeQuery(Ii("SELECT 1")).then(()=>{},
C),i=await t.executeQuery(n,...r);return s===fo?{...i,command:"ROLLBACK"}:i}e++;let o=await t.executeQuery(n,...r);return e--,
o}}var Hh=new WeakSet;async function ZR(t){if(Hh.has(t))return;Hh.add(t);let e="SELECT 1",n=Object.assign(Object(e),{text:e,
state:"error",submit(r){return zt(r),new Error("a probe is not sent")},handleError(r,o){Lp(o),n.callback(null,{rows:[]})},
callback(){}});await t.executeQuery(Ii(n)).catch(()=>{})}var jh=()=>{};function eS(t,e){function n(r,...o){let s=typeof r=="string"?{text:r}:r??{},{text:i=""}=s,a=()=>t.query(r,
...o);if(e.allows(i))return a();let c=[...o,s.callback].find(l=>typeof l=="function");if(s.handleError)return tS(s,c,e.refuse(
i));if(!c)return e.intercept(i,a);e.intercept(i,()=>t.query(i)).then(l=>c(null,l),c)}return Pi(t,{query:n,release:jh})}function tS(t,e,n){
return t.callback??=e,queueMicrotask(()=>t.handleError?.(n,{sync:jh})),t}async function ul(t,e){let n=await new Promise(
(o,s)=>t.connect((i,a)=>(zt(a),i?s(i):o(a)))),r=new mr;try{return await r.run(()=>e(eS(n,r)))}finally{n.release(!r.hasEnded)}}function nS(t){let{savepoint:e,begin:n}=t??{};return!!e&&!n}var dl=Symbol("holdfast"),rS=/^(commit|rollback|prepare transaction ')$/,
oS="transaction() cannot guard this version of postgres.js. Update to version 4, or use pg.";async function ml(t){if(!nS(
t))return;let e=await aS(t),n=cS(e),{reserved:r}=e,o,s=()=>o??(e.reserved===r?void 0:lr());function i(c){let{reject:l,strings:u}=c,
d=s();if(d)return d;rS.test(`${u[0]}`)&&(o=lr()),u[0]==="commit"&&iS(c),c.reject=m=>{sS(m,c)&&(o=m),l(m)}}function a(c){
let{file:l,savepoint:u}=c;return n.set(c.unsafe("").handler,i),c.file=(...d)=>{let m=l(...d);return n.set(m.handler,i),m},
c.savepoint=async(...d)=>{let m=s();if(m)throw m;if(Array.isArray(d[0]))return c.savepoint(p=>p(...d));let f=d.pop();return u(
...d,p=>f(a(p)))},c}a(t)}function sS(t,e){let{syscall:n,path:r,query:o}=Object(t);return!n||r?!1:!e.cursorFn||o===e.string}
function iS(t){let{resolve:e,reject:n}=t;t.resolve=r=>{r.command==="ROLLBACK"?n(vt()):e(r)}}function aS(t){return new Promise(
(e,n)=>{function r(o){return e(o),!0}t.unsafe("",[],{onexecute:r}).then(()=>n(new w(oS)),n)})}function cS(t){if(t[dl])return t[dl];
let e=new WeakMap,{execute:n}=t;return t[dl]=e,t.execute=r=>{let o=e.get(r.handler)?.(r);return o?(po(r.strings.join())?
r.resolve([]):r.reject(o),!0):n(r)},e}var lS=2**31-1,uS="DO $$ BEGIN RAISE 'The guarded transaction has failed, and is being rolled back'; END $$";async function Bh(t,e){
if(t._engineConfig?.accelerateUrl)throw new w('transaction() does not support a Prisma client with "accelerateUrl", beca\
use its timeout can end a transaction in the middle of a write. Pass a Prisma client that connects directly, with @prism\
a/adapter-pg.');return t.$transaction(n=>dS(n,e),{timeout:lS})}async function dS(t,e){let n=async o=>{await t.$executeRawUnsafe(
o)===void 0&&await t.$executeRawUnsafe(o)};async function r(){await bt(),await n(uS).then(void 0,()=>{})}try{return await e(
t,n,{keepsCallbackError:!0})}catch(o){throw await r(),await r(),o}}async function Kh(t,e){let n;function r(o,s){return o.transaction(i=>s(i,Gh(i)).catch(a=>{throw n={error:a},a}))}try{return await t.
transaction(o=>e(o,Gh(o),{runNested:s=>r(o,s)}))}catch(o){throw n?n.error:o}}function Gh(t){return e=>{let n=Object.assign(
[e],{raw:[e]});return t.execute(t.raw.sql(n).affectedCount().build())}}function Qh(t){let e=t,n=_e(t);if(e?.isTransaction||n("rollback")||n("$transaction")&&!n("$connect"))throw new w("transa\
ction() opens its own transaction. In an existing one, run store.guard(lease) first.");if(hi(t))return r=>Kh(t,r);if(n("\
$transaction"))return r=>Bh(t,r);if(n("begin","unsafe"))return r=>e.begin(o=>mS(o,r));if(n("transaction","selectFrom"))return r=>e.
connection().execute(o=>fS(o,r));if(n("transaction","raw"))return r=>pS(t,r);if(n("transaction","execute","select")&&!n(
"batch"))return r=>hS(e,r);if(n("connect","Client"))return r=>ul(e,o=>yS(o,r));throw new w("transaction() expects a pg p\
ool, postgres.js, Drizzle, Kysely, Knex or Prisma. In any other transaction or batch, run store.guard(lease) first.")}async function mS(t,e){
await ml(t);let{rollback:n}=t,r=!1;return n&&(t.rollback=()=>(r=!0,n())),e(t,o=>t.unsafe(o),{hasEnded:()=>r})}function fS(t,e){
return Wh(t,()=>t.transaction().execute(n=>e(n,r=>n.executeQuery(Ii(r)))))}function pS(t,e){return Mh(t,n=>e(n,o=>n.raw(
o),{hasEnded:()=>n.isCompleted(),getRollbackError:qh(n),needsPromise:!0}))}function hS(t,e){let{session:n}=t,r=_e(n?.client);
if(r("escapeLiteral"))throw new w("transaction() needs a dedicated connection. Give Drizzle a pg Pool, not a Client.");async function o(s){
return await ml(s.session?.client),e(s,i=>s.execute(i))}return!n||!r("connect","Client")?t.transaction(o):ul(n.client,s=>Object.
create(n,{client:{value:s}}).transaction(o))}async function yS(t,e){try{await t.query("BEGIN");let n=await e(t,r=>t.query(
r));return await t.query("COMMIT"),n}catch(n){throw await t.query("ROLLBACK").catch(()=>{}),n}}async function Vh(t){let e=await t;return Array.isArray(e)&&e.some(fl)?Promise.all(e):e}function Yh(t){return Array.isArray(
t)?t.length===0||t.some(fl):fl(t)}function fl(t){return typeof t?.then=="function"}async function Xh(t){try{await t(Li)}catch(e){let n=C(e);if(n===fo)throw vt({cause:e});if(n==="42704"||n==="22P02")throw _h();
if(n!==cl)throw e}}async function zh(t,e,n,r={}){let{dialect:o,guard:s,ttl:i}=e;if(o==="sqlite")throw new w("transaction\
() only supports PostgreSQL. In SQLite, run store.guard(lease) first in your transaction or batch.");typeof n!="function"&&
R("callback",n,"a function");let a=ES(r),c=Qh(t);for(let l=0;;l++){let u=Date.now(),d=!1,m;async function f(p,h,y={}){let g=await wS(
n,p,y).catch(b=>{throw m=gS(b,y),b});return y.hasEnded?.()||await Xh(h),g}try{return await c(async(p,h,y={})=>{if(a&&await h(
`SET TRANSACTION ISOLATION LEVEL ${a}`),await h(s),d=!0,!y.runNested)return f(p,h,y);let g=await y.runNested(f);return await Xh(
h),g})}catch(p){let h=m?m.error:p;if(_p(h)&&Date.now()-u>=i)throw Ph(i,h);if(d)throw h;bS(h,e,l),await ur(l)}}}function gS(t,e){
if(e.keepsCallbackError)return;let n=e.getRollbackError?.();return n!==void 0?{error:n}:Ah(t)?void 0:{error:t}}async function wS(t,e,n){
let r=t(e);if(n.needsPromise&&!Yh(r))throw Lh();return Vh(r)}function ES(t){let{isolation:e}=be(t,"options",["isolation"]);
return e!==void 0&&!/^(read committed|repeatable read|serializable)$/.test(e)&&R("isolation",e,'"read committed", "repea\
table read" or "serializable"'),e}function bS(t,{name:e,names:n},r){let o=C(t);if(o==="HF001"){let s=`Lost lock ${pi(n)}\
: another caller has claimed it, or the lock table was dropped. The transaction did not run. Acquire the lock again.`;throw new Pt(
s,{lockName:e,reason:"taken",cause:t})}if(o!=="40001"||r===30)throw t}var kS=1500,RS=16,pl={time:0,version:0,reservedAt:0,fence:0,state:{}},Ni=class{mustReadFirst;#e;#t;constructor(e,n){this.
mustReadFirst=n.mustReadFirst,this.#e=e,this.#t=n}async read(e,{isInspection:n}){let{readSql:r,onPrimary:o}=this.#t,s=[Le(
e)],i=await(n?this.#s([r,s]):this.#i([o(r),s]));return i?Ei(i[0]):pl}fastPaths={find:(e,n)=>this.#t.fastPath?.(Le(e),n),
run:async e=>{let[n]=await this.#n([e],await this.#i(e.statement));return n},runTogether:async e=>{let n=e[0]?.combine?.(
e.map(o=>o.statement)),r;try{r=await this.#c(n)}catch(o){if(this.#t.errors.isRejection?.(o))return;throw this.#t.errors.
explain(o)}return this.#n(e,Xt(r))}};async#n(e,n){if(!n)return e.map(()=>pl);let r=Op(n,e.length),o=r.filter(({isApplied:s,
version:i})=>s&&!i).length;return o>0&&await this.#o(o),r.map((s,i)=>s.isApplied?{reply:e[i]?.reply(s.time)}:s)}async list(e){
return(await this.#s([this.#t.listSql,[Le(e)]])??[]).map(r=>ah(`${xt(r,"key")[0]}`))}async reserve(e,n){let[r]=await this.#i(
[this.#t.reserve(n),[Le(e)]])??[];if(r===void 0)return;if(r?.outcome!=="written")return Ei(r);let s=await this.read(e,{isInspection:!1});
return n==="ordinary"&&jp(s)?void 0:s}async write(e,n){if(n.from===pl)return this.#r().then(()=>"conflict");let r=await this.#i(
this.#t.write(Le(e),n));return n.from.version||await this.#o(),xp(r?.[0])}async whileBlocked(e){return this.#t.whileBlocked?.(
this,e)}async#r(){let{createSql:e,schema:n,errors:r}=this.#t;try{for(let o of e)await this.#c([o,[]])}catch(o){if(!r.isCreatedByAnother?.(
o))throw r.creationRefusal?.(o,n)??r.explain(o)}}async#o(e=1){Math.random()*RS<e&&await this.sendIfAllowed(this.#t.sweepSql,
[])}async sendIfAllowed(e,n){return this.#e(e,n).then(Xt).catch(()=>[])}#s([e,n]){let{onPrimary:r,errors:o}=this.#t;return this.#c(
[r(e),n]).catch(s=>o.isWriteRefused?.(s)?this.#c([e,n]):Promise.reject(s)).then(Xt,this.#a)}#i(e){return this.#c(e).then(
Xt,this.#a)}#a=e=>{let{errors:n}=this.#t;if(!n.isMissing(e))throw n.explain(e)};async#c([e,n]){let r=Date.now();for(let o=0;;o++)
try{return await this.#e(e,n)}catch(s){if(!this.#t.errors.isBusy(s)||o===30||Date.now()-r>kS)throw s;await ur(Math.min(o,
6))}}};var M={renewal:0,release:1,request:2,cleanup:3},yo=4e3,SS=100,TS=3e4,OS=1e4,hl=class{#e=0;#t=0;#n=0;#r=0;onTaskEnded({arrivedAt:e,
startedAt:n}){let r=performance.now();if(r-e>Oe&&(this.#r=r+TS),n<this.#t)return;this.#t=r;let o=r-n;this.#n=Math.min(o,
this.#e),this.#e=o}maxWaitAt(e){return e>=this.#r?yo:Math.max(SS,yo-this.#n)}},Di=class{#e;#t=Object.values(M).map(()=>new Map);#n=new Map;#r=Jh(
100);#o=Jh(yo);#s=new hl;constructor(e){this.#e=e}async run(e,n,r){let o=performance.now();if(this.#n.size<this.#e.slots)
this.#n.set(e,o);else{if(this.#a(n))throw this.#o;await this.#c(e,n)}let s=performance.now();try{return await r(this.#i(
e))}finally{this.#s.onTaskEnded({arrivedAt:o,startedAt:s}),this.#n.delete(e),this.#u()}}#i(e){let n=!0;return{giveUp:()=>{
n=!1,this.#n.delete(e),this.#u()},retake:()=>{if(!n)return n=!0,this.#c(e,M.release)}}}move(e,n){let r=this.#l(e);r&&this.#t[n]?.
set(e,r)}#a(e){return e>=M.request&&(this.#t[e]?.size??0)>=OS}async#c(e,n){let r=setTimeout(()=>this.#l(e)?.settle(!1),yo),
o=await new Promise(s=>{this.#t[n]?.set(e,{since:performance.now(),settle:s}),this.#u()});if(clearTimeout(r),!o)throw this.#r}#l(e){
let n=this.#t.find(o=>o.has(e)),r=n?.get(e);return n?.delete(e),r}#u(){let e=performance.now();for(let[n,r]of this.#n){if(e-
r<this.#e.slotTtl)break;this.#n.delete(n)}for(let[n,r]of this.#t.entries()){let o=n===M.request?this.#s.maxWaitAt(e):yo;
for(let[s,{since:i,settle:a}]of r){if(this.#n.size>=this.#e.slots)return;r.delete(s);let c=e-i<o;c&&this.#n.set(s,e),a(c)}}}};
function Jh(t){return new E("earlier statements from this process are still waiting for a response",{hint:'Check that th\
e database is responding and that a pg pool has "pgOptions", then use fewer locks at a time or give them more connection\
s',definitive:!0,retryAfter:t})}var xS={extend:M.renewal,release:M.release,acquire:M.request,force:M.request,query:M.request,list:M.request};function Zh(t,e,n){
let r=wt.get(t);if(!r)throw x("a database can only run holdfast's own scripts",ye);let{kind:o}=Te[r],{token:s,wantsValue:i}=W(
r,n),a=r==="join"||r==="quorum-repair";return{name:r,keys:e,args:n,script:c=>eo[r](c,e,n),priority:r==="join"?M.renewal:
xS[o],token:o==="acquire"&&!a||o==="release"?s:void 0,isInspection:o==="query"&&!i&&r!=="quorum-query"}}function ey(t,e,n){
let r=[e,`${n}`];return{name:"set",keys:[t],args:r,script:o=>si(o,[t,""],r),priority:M.request,token:e}}var ty=({priority:t})=>t===
M.release;function ny({name:t,args:e},n){let r=Array.isArray(n)&&n[0];if(r==="granted")return!0;if(r!=="held"||t==="set")
return!1;if(t==="flight-store")return!0;let{kind:o}=Te[t];return o==="acquire"||o==="extend"&&!!W(t,e).ttl}async function oy(t,{lock:e,steps:n,slot:r},o){let{store:s,held:i,runFastPath:a}=t,c=n.length===1&&!o?n[0]:void 0,l=c&&s.
fastPaths?.find(e,c),u;if(n.some(ty)&&(u=i.take(e)),u&&c&&!l){let f=await AS(u,s,e,c);if(f)return[f]}let d=Date.now();if(o){
let f=await s.reserve(e,o);if(f)return ry(t,{lock:e,steps:n,slot:r,row:f,readAt:d,hasReservation:!0})}let m;return l&&a?
m=await a(e,l,r):m=await s.read(e,{isInspection:n.every(f=>f.isInspection)}),"reply"in m?[m]:ry(t,{lock:e,steps:n,slot:r,
row:m,readAt:d,hasReservation:!1})}async function ry({store:t,held:e},{lock:n,steps:r,slot:o,row:s,readAt:i,hasReservation:a}){
let c=new Ct(n,s),l=r.map(f=>{let p=c.run(f.script);return ny(f,p.reply)&&c.touch(),p});if(!c.isChanged&&!a)return l;if(!a&&
Bp(s))return;let u=c.change(),d=o.retake();d&&await d;let m=await t.write(n,u);if(m==="blocked")return t.whileBlocked?.(
{lock:n,steps:r,row:s,isReserved:a});if(m==="written")return t.mustReadFirst||e.remember(n,s,u,i),l}async function AS(t,e,n,r){
let[,o]=t.state[nt]??[],s=new Ct(n,t,o),i=s.run(r.script),a=s.change();return s.isHeld||a.kind!=="lazy"?void 0:await e.write(
n,a)==="written"?i:void 0}var CS=1e4,vS=[nt,K,At],Mi=class{#e=new Map;remember(e,n,{version:r,fence:o,expires:s,lives:i,state:a},c){if(this.#e.delete(
e),!s||Object.keys(a).some(u=>!vS.includes(u)))return;this.#e.size>=CS&&this.#e.clear();let l={time:n.time,version:r,reservedAt:0,
fence:o,lives:i,state:a};this.#e.set(e,{row:l,until:c+s-n.time/1e3})}take(e){let{row:n,until:r=0}=this.#e.get(e)??{};return this.#e.
delete(e),Date.now()<r?n:void 0}};var qi=class{#e;#t;#n=new Set;#r=[];#o=0;#s;constructor(e,n){this.#e=e,this.#t=n}run(e,n,r){return new Promise((o,s)=>{let i={
lock:e,path:n,slot:r,hasSlot:!0,resolve:o,reject:s};this.#r.push(i),this.#a(),this.#r.at(-1)===i&&this.#i(i)})}#i(e){e.hasSlot&&
(this.#o>=128||(e.hasSlot=!1,this.#o++,e.slot.giveUp()))}#a(){for(;this.#r.length>0&&this.#n.size<this.#t;)this.#l(this.#c());
this.#r.length>0?this.#m():this.#f()}#c(){let e=this.#r[0]?.path.group,n=new Map,r=!1;for(let o of this.#r){if(n.size===
48)break;o.path.group===e&&(n.has(o.lock)||o.hasSlot&&r||(n.set(o.lock,o),r||=o.hasSlot))}return this.#r=this.#r.filter(
o=>n.get(o.lock)!==o),[...n.values()]}async#l(e){let n={sentAt:performance.now()};this.#n.add(n);try{await this.#u(e)}catch(r){
for(let o of e)o.reject(r)}this.#n.delete(n),this.#o-=e.filter(({hasSlot:r})=>!r).length;for(let r of this.#r)this.#i(r);
this.#a()}async#u(e){let n=e.map(({path:o})=>o),r=n.length===1?[await this.#e.run(n[0])]:await this.#e.runTogether(n);for(let[
o,s]of e.entries())s.resolve(r?.[o]??this.#d(s))}async#d({path:e,slot:n}){return await n.retake(),this.#e.run(e)}#m(){if(this.#s)
return;let[e]=this.#n;if(!e)return;let n=()=>{this.#s=void 0,this.#n.delete(e),this.#a()};this.#s=setTimeout(n,Math.max(
0,e.sentAt+1e3-performance.now()))}#f(){clearTimeout(this.#s),this.#s=void 0}};var _S=1e3,LS=200,PS=8,IS={slots:64,slotTtl:3e4},NS=1e5,Fi=class{#e;#t;#n;#r;#o=new Set;constructor(e,n){let{sharesProcess:r,
connections:o}=n,s=e.fastPaths&&DS(e.fastPaths,n);this.#e={store:e,held:new Mi,runFastPath:s},this.#n=new et({connections:o,
shouldResend:ue}),this.#r=r?new Map:void 0,this.#t=new Di(r?{slots:PS*(o??1),slotTtl:1/0}:IS)}run(e,n,r=Oe){return new Promise(
(o,s)=>{let i=this.#s(n),a={step:n,priority:i,began:performance.now(),timeout:r,conflicts:0,resolve:o,reject:s},c=this.#r?.
get(e);yl(a)&&this.#e.store.fastPaths?.find(e,n)?this.#l({lock:e,jobs:[a]}):c?this.#i(c,a):this.#a({lock:e,jobs:[a]})})}#s({
priority:e,token:n}){return n?e===M.release?this.#o.has(n)?M.cleanup:e:(this.#o.size>=NS&&this.#o.clear(),this.#o.add(n),
e):e}#i(e,n){if(e.jobs.push(n),sy(n)&&e.resume?.(),e.running){e.running.timer??=setTimeout(()=>this.#c(e),_S);return}(n.
priority===M.cleanup&&e.jobs.every(({step:o})=>o.token===n.step.token)||n.priority<(e.priority??0))&&(e.priority=n.priority,
this.#t.move(e,n.priority))}#a(e){this.#r?.set(e.lock,e),this.#l(e)}#c(e){this.#r?.get(e.lock)===e&&(this.#r.delete(e.lock),
e.jobs.length&&this.#a({lock:e.lock,jobs:e.jobs.splice(0)}))}async#l(e){await void 0;let n=0;for(;e.jobs.length;){let r=performance.
now();e.priority=e.jobs.reduce((i,a)=>Math.min(i,a.priority),1/0);try{await this.#t.run(e,e.priority,i=>this.#u(e,i))}catch(i){
for(let a of e.jobs.splice(0))a.reject(i)}let o=e.jobs[0]?.conflicts,s=performance.now()-r;o&&o>1&&await qS(e,o,Math.min(
s,n)),n=s}this.#c(e)}async#u(e,n){let{lock:r}=e,o=e.jobs.splice(0);for(let s of o)s.priority===M.request&&this.#o.delete(
s.step.token);e.running={};try{let s=await this.#d(r,o,n),i=MS(o,s);e.jobs=i.concat(e.jobs)}catch(s){for(let i of o)o.length>
1&&ut(s).kind==="too-large"?this.#l({lock:r,jobs:[i]}):i.reject(s)}finally{clearTimeout(e.running.timer),e.running=void 0}}#d(e,n,r){
let o=n.map(i=>i.step),s=()=>oy(this.#e,{lock:e,steps:o,slot:r},$S(n));return this.#n.send(s,FS(n))}};function DS(t,{sharesProcess:e,
connections:n=1}){if(!e)return(o,s)=>t.run(s);let r=new qi(t,n);return(o,s,i)=>s.group?r.run(o,s,i):t.run(s)}function MS(t,e=[]){
let n=[];for(let[r,o]of t.entries()){let s=e[r];if(s){"reply"in s?o.resolve(s.reply):o.reject(s.error);continue}o.conflicts++,
o.conflicts>=30?o.reject(US()):n.push(o)}return n}var yl=t=>t.priority===M.renewal,sy=t=>t.priority<=M.release;function qS(t,e,n){
if(t.jobs.some(sy))return ur(t.jobs.some(yl)?Math.min(e,6):e);let{began:r,timeout:o}=t.jobs[0];return new Promise(s=>{let i=setTimeout(
s,ll(e,n,r+o-performance.now()));t.resume=()=>s(clearTimeout(i))})}function FS(t){let e=performance.now();return t.reduce(
(n,{began:r,timeout:o})=>Math.max(n,r+o-e),Oe)}function $S(t){if(!t[0]?.conflicts)return;let e=performance.now();return t.
some(n=>yl(n)&&e-n.began>LS)?"preempting":"ordinary"}function US(){return new E("other callers kept changing the row of \
this lock",{hint:"Spread the callers over more locks. Row level security on the lock table also causes this error"})}function $i(t,e,n){let r=new Fi(t,e);return{...n,holdfastVersion:P,redisErrors:!1,connection:e.isBinding?void 0:"pool",sharesProcess:!!e.
sharesProcess,set:(o,s,{px:i},a)=>r.run(o,ey(o,s,i),a),async eval(o,s,i,a){return o!==ve?r.run(s[0],Zh(o,s,i),a):["0",...await t.
list(Pc(W("scan",i).pattern))].map(l=>`=${l}`)}}}function XU(t,e={}){let n=ih(t);xe("database",e,{table:!0,wakeups:!0});let{table:r,wakeups:o}=e;if(o&&n.dialect==="mysql")
throw new TypeError('database(): MySQL has no notifications. Remove "wakeups", and waiters will poll.');let s={postgres:Dh,
sqlite:Qp,mysql:fh}[n.dialect](r,n.database);return{...$i(new Ni(n.query,s),n,{server:"The database",advice:n.advice??`C\
heck that the database is ${n.dialect==="sqlite"?"available":"running, the URL is correct, and the locks have their own \
connections"}`}),...(o??!0)&&n.wakeups&&{wakeups:n.wakeups},async transaction(i,a,c,l){let u=Zc(a),d={...u,guard:s.guard(
u),dialect:n.dialect};return zh(i,d,c,l)},guard:i=>s.guard(Zc(i)),schema:s.schema}}var zU=Object.freeze({max:2,connectionTimeoutMillis:5e3,
idleTimeoutMillis:6e4,get allowExitOnIdle(){return Ds()}}),JU=Object.freeze({connectionLimit:2,enableKeepAlive:!0,keepAliveInitialDelay:3e4});function go(t){let e=t;return e.client??e.s?.client}var te={unauthorized:13,authenticationFailed:18,illegalOperation:20,maxTimeExpired:50,invalidOptions:72,indexOptionsConflict:85,
commandNotSupported:115,documentValidationFailure:121,notImplemented:238,stageNotSupported:304,atlas:8e3,duplicateKey:11e3,
databaseDifferCase:13297,unrecognizedStage:40324},HS=[te.commandNotSupported,te.notImplemented,te.unrecognizedStage],iy='\
Choose a different collection with the "collection" option',nn=t=>Object(t).code??Object(t).marks?.code,pr=t=>nn(t)===te.
unauthorized||nn(t)===te.atlas&&/not allowed to do action|not authorized/.test(I(t));function gl(t){let{code:e,name:n,keyPattern:r}=Object(
t),o=I(t);if(pr(t)){let s="Connect as a user with the readWrite role on this database";return new E(o.replace(/ to execute command.*/s,
" to use the lock collection"),{hint:s,definitive:!0,marks:{code:e}})}return e===te.authenticationFailed||/bad auth/.test(
o)?x(o,'Check the username, the password and "authSource"'):e===te.databaseDifferCase?x(o,"Check the database name"):e===
te.documentValidationFailure?x(o,`The lock collection has a validator. ${iy}`):e===te.duplicateKey&&r&&!("_id"in r)?x(`t\
he lock collection has a unique index on ${Object.keys(r).join(", ")}`,iy):HS.includes(e)||e===te.stageNotSupported&&/not supported/.
test(o)?x(o,"This server lacks a feature that the locks need. Use MongoDB 6.0 or later"):/^Mongo(NotConnected|ClientClosed)Error$/.
test(n)?Z(o,"Close the locks before closing their client"):n==="MongoTopologyClosedError"?Z(o,"Await client.connect() be\
fore using the locks, and close them before the client"):t}var WS=2**31-1,ay=new WeakMap;function cy(t,{settled:e,controller:n}){let r=t?.options?.socketTimeoutMS;if(!r)return;let s=(ay.
get(t)??Promise.resolve()).then(()=>$(e,Math.min(r,WS))).catch(()=>n.abort());ay.set(t,s)}var Hi=1e4,ly={readPreference:"primary",raw:!1,fieldsAsRaw:{},promoteValues:!0,promoteLongs:!0,useBigInt64:!1},Ui=class{#e;#t;#n=!1;constructor(e){
let{command:n,asPromise:r}=Object(e);if(typeof n!="function"&&typeof r!="function")throw new TypeError('mongodb() expect\
s a Db from the mongodb package, or a Mongoose connection. Give the locks their own client: new MongoClient(url, mongoCl\
ientOptions).db("app"), or await mongoose.createConnection(url, { ...mongoClientOptions, dbName: "app" }).asPromise().');
this.#e=e}async send(e){let n=await this.#r(e).catch(o=>Promise.reject(gl(o))),r=!!n?.operationTime;return r?this.#t=!1:
this.#n&&(this.#t=void 0),this.#n=r,n}async isStandalone(){if(this.#t===void 0){let{setName:e,msg:n}=await this.send({hello:1});
this.#t??=!e&&n!=="isdbgrid"}return this.#t}async#r(e){let n=new AbortController,r=this.#o(e,n.signal),o=r.catch(()=>{});
try{await $(o,Hi)}catch(s){throw cy(go(this.#e),{settled:o,controller:n}),s}return r}async#o(e,n){let r="asPromise"in this.#e?
await BS(this.#e):this.#e,o=jS(r,n)?{...ly,signal:n}:ly,s=r.client?.options?.directConnection;if("aggregate"in e&&s&&!this.#t){
let i=await r.command({hello:1},o),a='Connect to the whole replica set, without "directConnection"';if(!i?.isWritablePrimary)
throw new E("this server is not the primary",{hint:a})}return r.command(e,o)}};function jS(t,e){return go(t)?"throwIfAbo\
rted"in e:!1}async function BS(t){if(t.db||await t.asPromise().catch(GS),!t.db)throw new E("Mongoose is not connected",{
hint:"Open the connection that you passed to mongodb(), for example with openUri()"});return t.db}function GS(t){throw gl(
t)!==t||Tn(t)?t:new E(I(t),{hint:"Check that it is running and the URL is correct. Mongoose does not retry its first con\
nection, so await connection.asPromise() at startup"})}var KS=[te.illegalOperation,te.invalidOptions,te.maxTimeExpired],Wi=class{#e;#t;#n=0;#r=0;constructor(e){this.#e=e}onConfirmed(e){
e&&!this.#t?.greaterThan(e)&&(this.#t=e)}async readAfter(e){let n=await this.#o();try{return await e(n)}catch(r){if(!n||
!KS.includes(nn(r)))throw r;return this.#t=void 0,this.#n++,e(await this.#o())}}async#o(){for(;this.#r<this.#n;){let e=this.#n;
await this.#e().catch(n=>{if(!pr(n))throw n}),this.#r=Math.max(this.#r,e)}return this.#t}};var ji={$toLong:"$$NOW"},Bi={w:"majority",j:!0,wtimeout:Hi},uy={w:1,j:!0},QS=Hi-1e3,wl={version:-1},dy={time:0,version:0,
reservedAt:0,fence:0,state:{}},VS=15e6,El=1e3,Gi=class{#e;#t;#n=new Set;#r=new Wi(()=>this.#s("",wl,{},Bi));#o=!0;constructor(e,n){
this.#e=e,this.#t=n}async read(e){let[n]=await this.#i([{$match:{_id:wo(e)}},{$facet:{found:[{$limit:1}]}},{$set:{now:ji}}]);
return n?(this.#n.has(e)&&await this.#s(e,wl,{},uy),my(n.found[0],n.now)):dy}async reserve(e,n){let r=n==="preempting",o={
$gte:[{$abs:{$subtract:[ji,{$abs:"$reservedAt"}]}},1e3]},{value:s}=await this.#e.send({findAndModify:this.#t,query:{_id:wo(
e),$expr:r?{$or:[o,{$gt:["$reservedAt",0]}]}:o},update:[{$set:{reservedAt:{$multiply:[ji,r?-1:1]}}}],new:!0,writeConcern:{
w:1}});return s?my(s,Yc(s)):void 0}async write(e,{from:n,version:r,expires:o,lives:s,state:i}){if(n===dy)return this.#s(
e,wl,{},Bi);let a=JSON.stringify(i);if(wo(a).length>VS)throw YS();!n.version&&this.#o&&await this.#a();let c=await this.#e.
isStandalone(),l={key:e,version:r,reservedAt:0,expires:o,lives:new Date(s),state:a},u={version:n.version,reservedAt:n.reservedAt};
c&&this.#n.add(e);let d=await this.#s(e,u,l,c?uy:Bi);return this.#n.delete(e),d}async list(e){let n={$eq:[{$indexOfBytes:[
"$key",{$literal:e}]},0]},r=[];for(;;){let o=await this.#i([{$match:{_id:{$gt:wo(r.at(-1)??"")},$expr:{$and:[{$gte:["$ex\
pires",ji]},n]}}},{$sort:{_id:1}},{$limit:El},{$project:{_id:0,key:1}}]);if(r.push(...o.map(({key:s})=>s)),o.length<El)return r}}async#s(e,n,r,o){
try{let{value:s,operationTime:i}=await this.#e.send({findAndModify:this.#t,query:{_id:wo(e),...n},update:r,upsert:n.version===
0,new:!0,fields:{_id:1},writeConcern:o});return this.#r.onConfirmed(i),s?"written":"conflict"}catch(s){if(pr(s)&&this.#n.
delete(e),nn(s)===te.duplicateKey)return"conflict";throw s}}async#i(e){let{cursor:n}=await this.#r.readAfter(r=>this.#e.
send({aggregate:this.#t,pipeline:e,cursor:{batchSize:El+1},readConcern:{level:"majority",...r&&{afterClusterTime:r}},maxTimeMS:QS}));
return n.firstBatch}async#a(){this.#o=!1;let e=[{name:"lives_1",key:{lives:1},expireAfterSeconds:0}];await this.#e.send(
{createIndexes:this.#t,indexes:e,writeConcern:Bi}).catch(n=>{this.#o=!pr(n)&&nn(n)!==te.indexOptionsConflict})}},wo=t=>new TextEncoder().
encode(t);function my(t,e){let{version:n=0,reservedAt:r=0,state:o="{}"}=t??{};return{time:e*1e3,version:n,reservedAt:r,fence:0,
state:JSON.parse(o)}}function YS(){return new E("the document of this lock would be larger than 15 MB",{hint:"Use a smal\
ler result, or store it elsewhere and return its ID",kind:"too-large",definitive:!0})}var XS=4;function vH(t,e={}){let n=new Ui(t),o={sharesProcess:!0,connections:Math.min(XS,zS(t))};return{...$i(new Gi(n,JS(
e)),o,{server:"MongoDB",advice:"Check that it is running, the URL is correct, and a majority of its replica set is up"}),
transaction:fy,guard:fy}}var _H=Object.freeze({maxPoolSize:2,socketTimeoutMS:1e4,maxIdleTimeMS:6e4});function zS(t){return go(
t)?.options?.maxPoolSize||1/0}function JS(t){xe("mongodb",t,{collection:!0,wakeups:!0});let{collection:e=sr,wakeups:n}=t;
if(n)throw new TypeError('mongodb() cannot notify waiters, so they poll. Remove "wakeups", or use Redis or PostgreSQL.');
if(typeof e!="string"||!/^(?!system\.)[^$\0.][^$\0]*$/.test(e))throw new TypeError('mongodb() expects "collection" to be\
 the name of a collection, such as "holdfast_locks".');return e}function fy(){throw new TypeError("MongoDB has no guarde\
d transactions. Check the fencing token in your write instead: filter on { fence: { $not: { $gt: lease.fence } } } and s\
et fence to lease.fence.")}var hr=class{votes;roundTrip=0;#e=0;#t;constructor(e,n,r,o){let{wait:s,maxRoundTrip:i=1/0}=o,a=r.monotonic(),c=new Promise(
u=>{this.#t=Lr(r,s,()=>{this.#e>=n&&u({failure:me(s)})})}),l=u=>(u.failure||(this.roundTrip=r.monotonic()-a,this.roundTrip<=
i&&this.#e++),u);this.votes=e.map(u=>Promise.race([u,c]).then(l))}end(){this.#t?.cancel()}};var Ki={outcome:"free",left:-1,fence:void 0};async function rn(t){try{return{answer:await t()}}catch(e){return{failure:T(
e)}}}var ZS=10;function _t(t,e,n=1/0){let r=t.monotonic()+n-Math.min(ZS,n/10),o,s,i=!1;return{async decide(a,c){try{return await new Promise(
(l,u)=>{if(s=()=>u(new Error("cancelled")),i)return s();let d=a.map(()=>({})),m=a.length,f=()=>{try{let y=c(d,m);if(y==null)
return;l(y)}catch(y){u(y)}m=0},p=Math.max(0,Math.min(e,r-t.monotonic()));o=Lr(t,p,()=>{let y=me(p);for(let[g,b]of d.entries())
!b.answer&&!b.failure&&(d[g]={failure:y});m=0,f()});let h=y=>g=>{m&&(d[y]=g,m--,f())};a.forEach((y,g)=>{y.then(h(g))})})}finally{
o?.cancel(),s=void 0}},end(){i=!0,s?.()}}}function q(t,...e){return t.flatMap(({answer:n})=>n&&e.some(r=>r===n.outcome)?
[n]:[])}function he(t){return t.filter(({failure:e})=>e).length}function on(t,e){return t.map(({left:r})=>r).sort((r,o)=>o-
r||0)[e-1]??0}function qe(t){let e=new Map;for(let o of t)e.set(o,(e.get(o)??0)+1);let[[n,r]=[void 0,0]]=[...e].sort(([,
o],[,s])=>s-o);return{value:n,count:r}}var Qi=class{context;servers;majority;timeoutOf;constructor(e,n,r,o){this.context=e,this.servers=n,this.majority=r,this.
timeoutOf=({ttl:s,commandTimeout:i})=>Math.min(o??Math.max(100,s/10),i)}async decide(e,n,r,o,s){let{background:i}=this.context,
a,c;try{return await n(async l=>{a=_t(i,this.timeoutOf(e),l);let u=this.servers.map((d,m)=>rn(()=>r(d,m)));return s&&(c=
new hr(u,this.majority,i,s(l))),a.decide(c?.votes??u,(d,m)=>{let f=o(d,m);if(!f&&!m)throw this.outage(d);return f&&{verdict:f,
votes:u,seen:d}})})}finally{a?.end(),c?.end()}}outage(e){let{servers:n,majority:r}=this,o=n.flatMap((c,l)=>{let u=e[l]?.
failure;return u?[{...u,text:Rr(u.text),hint:Ln(c,u),position:l}]:[]}),s=o.filter(({retryable:c,endsWait:l})=>!c||l),i=s.
filter(({retryable:c})=>!c),a=o.map(({text:c,position:l})=>`[${l}] ${c}`).join("; ");return new A({kind:"quorum",text:`${o.
length} of ${n.length} servers failed: ${a}`,hint:(s[0]??o[0])?.hint??"",refused:!1,retryable:i.length<=n.length-r,endsWait:s.
length>n.length-r,errors:o.map(({text:c,position:l})=>Object.assign(new Error(c),{position:l})),controlFlow:o.find(({controlFlow:c})=>c)?.
controlFlow})}};var eT=100,tT=1/5,nT=4,rT=1/4,oT=400;function py(t){return Math.max(t*rT,Math.min(oT,t/2))}function Eo(t){return q(t,"bu\
sy").map(({value:e=""})=>Ue(e))}function Vi(t){let e=Eo(t);if(qe(e).count>t.length/2)return!0;let n=hy(t),{count:r}=qe(e.
filter(o=>n.includes(o)));return r>0&&r+he(t)>t.length/2}function hy(t){return q(t,"busy").map(({value:n=""})=>n).filter(
vo).map(Ue)}function yy(t,{token:e,settings:n},r){let o=Math.min(eT,n.commandTimeout*tT),s=Math.max(o,2*r),i=hy(t);return Eo(
t).filter(l=>!i.includes(l)).every(l=>e<l)?s:nT*s}var gy=({answer:t,failure:e})=>t?t.outcome==="granted":!e?.refused,wy=({answer:t,failure:e})=>!t&&!e,Ey=t=>t.flatMap(({answer:e,
failure:n})=>e?.outcome==="granted"&&!n?[e]:[]);function sT(t,e){let n=t.length-e;return on(t,n+1)}var Yi=class{#e;#t;#n=new Set;#r;#o=!1;constructor(e,n){
this.#e=e,this.#t=n}async attempt(e){let n;this.#o=!1;try{return await e.send(r=>(n=new bl(this.#e,e,this.#t.calledAt,r),
this.#t.waits?n.decide():n.decideWithoutWaiting(r,this.#n)))}catch(r){throw this.#o=!0,r}finally{n?.rounds.end(),this.#r=
n}}hasReleased(){let e=this.#r;return e?.isReleasing?this.#o||e.mayHaveReleased:!1}},bl=class{isReleasing=!1;rounds;#e;#t;#n;#r;#o;#s=[];#i=0;#a=!1;constructor(e,{
claim:n,wantsTimeLeft:r},o,s){let{clock:i}=e.context;this.rounds=_t(i,e.timeoutOf(n.settings),s),this.#e=e,this.#t=n,this.#n=
r,this.#r=H(i),this.#o=e.servers.map(a=>a.acquire(this.#t,r)),this.#o.forEach((a,c)=>{iT(e,{claim:n,calledAt:o},c,a)})}get mayHaveReleased(){
return this.#a||this.#i>0}async decide(e=this.#o){let{majority:n}=this.#e,r=await this.#l(e,Ey);this.#s=r;let o=Ey(r);if(o.
length<n)return this.#m(this.#d(r,o.length));let s={outcome:"granted",left:on(o,n),fence:void 0,...this.#r};if(!this.#t.
settings.fence)return s;let i=Math.max(...q(r,"granted").map(a=>a.fence));return o.filter(a=>a.fence===i).length>=n?{...s,
fence:i}:this.#u(i)}async decideWithoutWaiting(e,n){let{majority:r,context:o}=this.#e,s=lt(this.#t.settings);s&&n.add(this.#t.
token);let i=new hr(this.#o,r,o.clock,{wait:py(e)});try{let a=await this.decide(i.votes);if(a.outcome!=="busy")return a;
let c=await this.#c(i.votes);return Eo(c).some(l=>n.has(l))?{outcome:"leftover"}:Vi(c)||q(c,"granted").length===0&&!s?a:
{...a,outcome:"split",pause:yy(c,this.#t,i.roundTrip)}}finally{i.end()}}async#c(e){let n=r=>Vi(r)||!r.some(wy);return n(
this.#s)?this.#s:this.rounds.decide(e,r=>n(r)?r:void 0)}#l(e,n){let{servers:r,majority:o}=this.#e;return this.rounds.decide(
e,(s,i)=>{let{length:a}=n(s);if(a>=o)return s;if(a+i>=o)return;let c=r.length-o-he(s);return c>=0&&i>c&&!Vi(s)?void 0:s})}async#u(e){
let{servers:n,majority:r,context:o}=this.#e,s=H(o.clock),i=this.#o.map((m,f)=>rn(async()=>{let{answer:p,failure:h}=await m,
y=p?.outcome==="granted"?await n[f]?.raise(this.#t,e):p;if(h)throw new A(h);return y})),a=m=>q(m,"held").filter(f=>f.fence===
e),c=await this.#l(i,a),l=a(c);if(l.length>=r)return{outcome:"granted",left:on(l,r),fence:e,...s};let u=this.#d(c,l.length);
if(u instanceof A||u.outcome==="busy")return this.#m(u);let d=T("the lock expired before the servers agreed on a fencing\
 token");return this.#m(new A(d))}#d(e,n){let{servers:r,majority:o}=this.#e;if(he(e)>r.length-o)return this.#e.outage(e);
let s=q(e,"busy");if(s.length===0)return{outcome:"leftover"};let i=e.filter(wy).length,a=Math.max(1,o-n-i),c=this.#n?sT(
s,a):-1,l=qe(Eo(e).map(F)).value,u=this.#n&&s.some(d=>d.left<0);return{outcome:"busy",left:c,owner:l,neverExpires:u}}async#m(e){
let n=this.#s,r=this.#e.timeoutOf(this.#t.settings),o={claim:this.#t,purpose:"undo"};this.isReleasing=!0;let s=[],i=!(e instanceof
A)&&e.outcome==="leftover";this.#a=i||q(n,"spent").length>0;for(let[a,c]of this.#e.servers.entries()){if(!gy(n[a]??{}))continue;
this.#i++;let l=this.#o[a],u=c.cleanUpAfter(l,o,r,gy).then(d=>{this.#i--,this.#a||=d});n[a]?.answer&&s.push(rn(()=>u))}if(s.
length&&await this.rounds.decide(s,(a,c)=>c?void 0:!0),e instanceof A)throw e;return e}};async function iT({servers:t,context:e},{
claim:n,calledAt:r},o,s){let i=t[o],{answer:a,failure:c}=await s;if(c?.situation!=="overtaken"){if(c&&!a&&!i.isReported){
let l=`quorum server [${o}] failed: ${c.text}`,u=Y(i,n.keys.name,"get a vote for lock",{...c,kind:"quorum",text:l});ft(e,
n,{during:"acquire",error:u,since:r})}i.isReported=!a}}var aT="granted",cT=3/5,lT=1/3,kl=t=>e=>({wait:e*cT,maxRoundTrip:e*lT/t});async function by(t,e,n,r){let{servers:o,majority:s,
context:i}=t,{settings:a,token:c}=e,l=H(i.clock),u=(oe,un)=>un||he(oe)>o.length-s?void 0:oe,d=oe=>oe.query(e),m=r?2:1,{verdict:f}=await t.
decide(a,n,d,u,kl(m)),p=f.map(({answer:oe})=>oe?.outcome==="held"?oe.value:void 0),h=qe(p.filter(oe=>oe!==void 0)),y=h.count>=
s,g=q(f,"free").length>=s,b=p.includes(c);if(g&&!b)return"free";let O=y&&h.value===c;if(r&&!O){if(!await r(n))return b?aT:
"free";if(!y)return"busy"}let ne=async(oe,un)=>{let ca=f[un]?.failure;if(ca?.situation==="unanswered"&&h.value&&oe.take(
e,h.value).catch(()=>{}),ca)throw new A(ca);let la=p[un],qy=y&&la!==h.value;return la===void 0||qy?{...Ki,...l}:oe.take(
e,la)},{verdict:re}=await t.decide(a,n,ne,u);return q(re,"granted","gone","free").length>=s?"granted":"busy"}var uT=({failure:t})=>t!==void 0;async function ky(t,e,n){let{settings:r,token:o}=e.claim,s=u=>u.releaseAndSpend(e),i=e.
purpose==="force"?kl(1):void 0,{verdict:a,votes:c,seen:l}=await t.decide(r,n,s,dT(t,e),i);for(let[u,d]of t.servers.entries())
d.forgetFreed(o),!l[u]?.answer&&d.cleanUpAfter(c[u],e,t.timeoutOf(r),uT);return a.outcome}function dT({servers:t,majority:e,
context:n},{receipt:r}){return(o,s)=>{let i=o.map(({answer:m})=>m&&Qt(n.clock,m,r)),a=(...m)=>i.filter(f=>f&&m.includes(
f)).length,c=a("freed");if(c>=e)return{outcome:"freed"};if(c+s>=e)return;let l=t.length-a("missing","forced","unrecorded")<
e,u=a("freed","gone","missing");if(u>=e)return{outcome:l?"missing":"gone"};if(!(u+s+he(o)>=e&&!l))return{outcome:a("forc\
ed")>0?"forced":"unrecorded"}}}function Ry(t,e){let{servers:n,majority:r,timeoutOf:o}=t,{clock:s}=t.context;return{quorum:t,servers:n,handlesLateResponses:!0,
check({ttl:i,minHold:a,fair:c,isShared:l,steal:u}){if(c)throw new w('A quorum does not support "fair", because independe\
nt servers cannot agree on an order. Use a single server.');if(u||l)throw new w(`A quorum does not support ${u?'"steal"':
'"limit", "weight" or mode: "shared"'}, because independent servers cannot agree on the holders. Use a single server.`);
typeof i=="number"&&e&&i>e&&R(i===a?"minHold":"ttl",i,`at most the quorum's "maxTtl" (${e} ms)`)},begin:i=>new Yi(t,i),async extend(i,a){
let{claim:c,ttl:l}=i,{settings:u}=c,d=H(s);function m(y){y.forEach(async(g,b)=>{let{answer:O}=await g;if(!l||O?.outcome!==
"gone"||!O.serverTime)return;let ne=Math.floor(Ke(l)-dt(s,d)),re=O.serverTime+ne*1e3;ne>0&&await n[b]?.repair(i,re,o(u))})}
let f=y=>{let g=q(y,"held");if(g.length>=r)return{...g[0],left:on(g,r),...d};let b=q(y,"forced","busy","gone");return b.
length<=n.length-r?void 0:{...q(y,"forced")[0]??q(y,"busy")[0]??b[0],...d}},{verdict:p,votes:h}=await t.decide(u,a,y=>y.
extend(c,l),f);return p.outcome==="held"&&m(h),p},release:(i,a)=>ky(t,i,a),async query(i,a,c=!0){let l=H(s),u=(d,m)=>{let f=mT(
d,m,r,c);return f&&{...f,...l}};return(await t.decide(i.settings,a,d=>d.query(i),u)).verdict},force:(i,a,c)=>by(t,i,a,c),
async*scan(i,a){let c=[];for(let l of n)try{yield*l.scan(i,a),c.push({})}catch(u){c.push({failure:ke(l.transport,Object(
u).cause??u)})}if(he(c)>=r)throw Y(t,i,"list locks with prefix",t.outage(c).failure)}}}function mT(t,e,n,r){let o=q(t,"h\
eld"),{value:s="",count:i}=qe(o.map(m=>m.value));if(i+e+he(t)<n)return Ki;if(i<n)return;let a=o.filter(m=>m.value===s),c=a.
map(m=>m.fence),l=qe(c),u=l.count<n,d=u&&l.count+e>=n;if(!(r&&d))return{outcome:vo(s)?"kept":"held",left:on(a.map(fT),n),
fence:u?void 0:l.value,disputedFences:u?c:[],owner:F(s)}}var fT=({left:t})=>({left:t<0?1/0:t});var Xi=class{until;#e;#t;#n;#r;#o;#s=!0;constructor(e,n,r){this.until=e.background.monotonic()+r.timeout+r.request.claim.
settings.ttl,this.#e=e,this.#t=n,this.#n=r,this.#r=this.#i()}async#i(){let e=this.#t,{request:n,timeout:r,isNeeded:o}=this.#n;
try{let s=await this.#a(r);if(this.#s=!1,!o(s))return!1;if(!s.answer&&e.isOverloaded()&&(s=await this.#a(n.claim.settings.
ttl)),s.answer)return o(s)&&await Re(this.#e,n,{servers:[e]}),!0;e.releaseIfGranted(n),e.isOverloaded()||await e.cleanUpAsPending(
n)}catch{}return!0}#a(e){return this.#o=_t(this.#e.background,e),this.#o.decide([this.#n.vote],([n],r)=>r?void 0:n)}settled(){
return this.#r}end(){this.#o?.end(),this.#s&&this.#t.releaseAndSpend(this.#n.request).catch(()=>{})}};var pT=1e3,hT=64,Sy=t=>t(1/0),Rl=({fence:t,recordTtl:e})=>t?e:void 0,zi=class{transport;isReported=!1;#e;runner;#t;#n=new WeakMap;#r=new Set;#o=new Set;#s=new WeakMap;#i;#a=0;#c=-1/0;constructor(e,n,r){
this.#t=r,this.transport=e,this.#e=n,this.runner=new gt(e,n.clock,Ja)}#l(e,{keys:n},r){return this.runner.script(Sy,e,[n.
lock,n.record],r)}#u(e){let n=this.#n.get(e)??{};return this.#n.set(e,n),n}#d(e){let n=this.#n.get(e)?.release;n&&!this.#e.
isClosed&&Re(this.#e,n,{servers:[this]})}#m(e,n){let[r,o]=e.split(" ");if(!r||!o)return;let s=this.#e.clock.monotonic(),
i=(this.transport.nodes?.()??[]).length>1;this.#i!==void 0&&this.#i!==r&&!i&&(this.#c=this.#a),this.#i=r,this.#a=s;let a=Math.
max(0,Math.min((Number(o)-1)*1e3,s-this.#c));return a>=n?void 0:{kind:"unavailable",text:`it started ${Math.round(a/1e3)}\
 s ago and may have lost a lock`,hint:`Its vote counts once it has been running for "maxTtl" (${n} ms)`,refused:!1,retryable:!0}}async acquire(e,n){
let{token:r,settings:o}=e,s=this.#t??o.ttl;try{let i=await this.#l("quorum-acquire",e,{token:r,ttl:o.ttl,recordTtl:Rl(o),
wantsTimeLeft:n,wantsUptime:s>0});if(i.outcome!=="granted")return{answer:i};if(this.#d(e),o.fence!==!!i.fence)throw U([i.
outcome]);let a=this.#m(i.run,s);return a?{answer:i,failure:a}:{answer:i}}catch(i){return{failure:T(i)}}}extend(e,n){return this.#l(
"quorum-extend",e,{token:e.token,ttl:n})}raise(e,n){let{token:r,settings:o}=e,{recordTtl:s}=o;return this.#l("quorum-rep\
air",e,{token:r,recordTtl:s,fence:n,ttl:void 0,deadline:void 0})}async repair({claim:e,ttl:n,fence:r=0,isActive:o},s,i){
let{token:a,settings:c}=e,{background:l,cleanUps:u,isClosed:d}=this.#e,m=this.#u(e);if(m.release||d||!o())return;let f=_t(
l,i),p=rn(()=>this.#l("quorum-repair",e,{token:a,ttl:n,recordTtl:Rl(c),fence:r,deadline:s})),h=f.decide([p],(g,b)=>b?void 0:
g).catch(()=>{}),y={until:l.monotonic()+i,settled:()=>h,end:f.end};m.repair=y,u.add(y,l.monotonic()),p.then(({answer:g})=>{
g?.outcome==="held"&&m.repair!==y&&this.#d(e)}),await h,u.delete(y),m.repair===y&&(m.repair=void 0)}releaseIfGranted(e){
this.#u(e.claim).release=e}async releaseAndSpend(e){let{claim:n}=e,{token:r}=n,o=this.#u(n);o.release=e;let{repair:s}=o;
if(s){let{background:a}=this.#e,c=Math.max(1,s.until-a.monotonic());await _(a,c,s.settled()).catch(()=>{o.repair=void 0})}
let i=await Hr(this,e.receipt,a=>this.#f(e,a));return i.outcome==="freed"&&this.#p(r),this.#r.has(r)&&i.outcome!=="force\
d"?{...i,outcome:"freed"}:i}#f(e,n){let{keys:r,token:o,settings:s}=e.claim,i={token:o,keepFor:e.keepFor?.()??0,recordTtl:Rl(
s)},a={keys:[r.lock,r.record],values:i,receipt:n};return this.runner.release("quorum-release",e,a,Sy)}#p(e){let n=this.#r.
add(e),[r]=n;n.size>pT&&n.delete(r)}forgetFreed(e){this.#r.delete(e)}async release(e,n){return(await n(()=>this.releaseAndSpend(
e))).outcome}cleanUpAfter(e,n,r,o){let{background:s,cleanUps:i}=this.#e,a=s.monotonic(),c=new Xi(this.#e,this,{vote:e,request:n,
timeout:r,isNeeded:o});return i.add(c,a),c.settled().then(()=>i.delete(c)),Q(n.claim.settings.waitUntil,c.settled())}isOverloaded(){
let e=this.#e.background.monotonic();for(let n of this.#o)n.until<e&&this.#o.delete(n);return this.#o.size>=hT}async cleanUpAsPending(e){
let{claim:n}=e,r=this.#s.get(n.keys);if(r!==void 0&&!await r){this.releaseAndSpend(e).catch(()=>{});return}let{ttl:s,commandTimeout:i}=n.
settings,a={until:this.#e.background.monotonic()+s+i},c=Re(this.#e,e,{servers:[this]});this.#o.add(a),this.#s.set(n.keys,
c),await c,this.#o.delete(a),this.#s.delete(n.keys)}query(e){return this.#l("quorum-query",e,{})}async take(e,n){let{token:r,
settings:o}=e,{ttl:s,recordTtl:i}=o,a=await this.#l("force",e,{token:r,ttl:s,recordTtl:i,expected:n});return a.outcome===
"granted"&&this.#d(e),a}scan(e,n){return this.runner.scan(e,n)}};function j1(t,e){(!Array.isArray(t)||!t.length)&&Be("The first argument of quorum()",t,"a non-empty array of adapters");
let n=t.map(To),r=n.length;if(new Set(n).size<r)throw new w("The same adapter was passed to quorum() twice, so it would \
have two votes. Remove the duplicate.");let o=be(e??{},"options",["quorum","timeout","maxTtl"]),s=Math.floor(r/2)+1,{quorum:i=s}=o;
(!Number.isInteger(i)||i<s||i>r)&&R("quorum",i,`an integer from ${s} (the majority) to ${r}`);let a=o.timeout===void 0?void 0:
v("timeout",o.timeout,1,1/0),c=o.maxTtl===void 0?void 0:v("maxTtl",o.maxTtl,0,1/0);return{size:r,majority:i,holdfastVersion:P,
open:l=>{let u=n.map(d=>new zi(d,l,c));return Ry(new Qi(l,u,i,a),c)}}}var sn=class extends Error{name="SingleFlightError";code="FAILED";lockName;constructor(e,n){super(`Another caller failed\
 to compute ${JSON.stringify(e)}.`,n),this.lockName=e}static[Symbol.hasInstance](e){return Object(e).name==="SingleFligh\
tError"&&Object(e).code==="FAILED"}};var yr=class{sharesFailures;longestPause;endsAtFirstFence;resultsAfter;failuresAfter;callsAtLastRead;callsAtLastBusy;#e;constructor({
sharesFailures:e,longestPause:n,endsAtFirstFence:r,resultsAfter:o,calls:s}){this.sharesFailures=e,this.longestPause=n,this.
endsAtFirstFence=r,this.resultsAfter=o,this.failuresAfter=o===0?void 0:o,this.#e=s}accepts({outcome:e,fence:n=0}){return e===
"kept"&&n>(this.resultsAfter??0)}onRequest(){this.callsAtLastRead=this.#e()}onBusy(){this.callsAtLastBusy=this.callsAtLastRead}onFence(e){
this.failuresAfter??=e,this.resultsAfter??=e}};var yT={...jr,...za};function an({transport:t,clock:e}){return new gt(t,e,yT)}function cn({fence:t,result:e}){return{outcome:"served",fence:t,result:e}}var gT=2,Ji=class{#e;#t;#n;#r;#o;#s=!1;#i=!1;#a=0;#c;constructor(e,n,r){
this.#r=e,this.#e=n,this.#t=an(n.runner),this.#n=r}get tag(){return this.#e.tag&&":0"}get longestPause(){return this.#c?.
longestPause??1/0}#l=e=>{this.#c&&e===kn||(e&&this.#a++,this.#s=!0,this.#i=!1,this.#r.wake())};leave(){return this.#o?.delete(
this.#l),this.#o=void 0,this.#c?.leave?.()}async attempt(e){if(!this.#c||this.#s)return this.#u(e);let n=await this.#c.attempt(
e);if(n.outcome!=="granted")return n;let r=await this.#u(e);return r.outcome==="busy"?{outcome:"spent"}:r}async#u({claim:e,
wantsTimeLeft:n,send:r}){let o=this.#r,{keys:s,settings:i,token:a}=e,{sharesFailures:c,resultsAfter:l,failuresAfter:u}=this.#n;
o.waits&&this.tag&&i.fair!==!1&&(this.#o??=this.#e.channels.listen(Fo(s.lock),this.#l)),this.#s=!1,this.#n.onRequest();let d=await this.#t.
script(r,"flight-acquire",Ft(s),{token:a,ttl:i.ttl,recordTtl:i.recordTtl,wantsTimeLeft:n,resultsAfter:l,failuresAfter:c?
u:void 0}),{outcome:m,fence:f}=d;if(m==="kept"&&this.#i&&this.#o?.resubscribe(o),this.#i=!1,m==="kept"||m==="failed")return cn(
d);if(m==="granted"&&!f)throw U([m]);return m==="granted"||m==="spent"?{...d,outcome:m}:this.#d(d,{wantsTimeLeft:n})}#d(e,{
wantsTimeLeft:n}){let r=this.#n;if(r.onBusy(),r.onFence(e.fence??0),r.endsAtFirstFence)return cn(e);let o=e.outcome==="f\
lying";o&&this.#m&&(this.#c??=this.#e.begin(this.#r)),this.#c&&this.#r.wake();let{left:s,owner:i}=e,a=o?this.#f():void 0;
return{outcome:"busy",left:s,owner:i,neverExpires:n&&s<0,pause:a}}get#m(){let{sharesProcess:e,wakeups:n}=this.#e.transport,
r=!e&&!n?.independent;return!!this.#o&&(r||this.#a>=gT)}#f(){let e=this.#o;if(e?.subscribe(this.#r),!!e?.isSubscribed)return this.#i=
!this.#s&&!this.#c,Math.min(e.heartbeat,this.#n.longestPause)}};var wT=t=>t(1/0),ET={replies:{outcomes:["free"]}},bT=(t,e)=>t.fence===e.fence&&t.result===e.result,Zi=class{readsWithGrant=!1;storesWithRelease=!1;#e;#t;#n;#r=!1;constructor(e,n){
this.#e=e,this.#t=e.quorum,this.#n=n}begin(e){let n=this.#e.begin(e);return{attempt:o=>this.#o(o,n),hasReleased:()=>this.#r||
!!n.hasReleased?.()}}async#o(e,n){let{claim:r,send:o}=e,s=this.#n;this.#r=!1,s.onRequest();let i=await(s.resultsAfter===
void 0?this.#a(r,o):this.read(r,o)).catch(()=>{});if(i)return i;let a=await n.attempt(e);if((a.outcome==="busy"||a.outcome===
"split")&&s.onBusy(),a.outcome!=="granted"||s.resultsAfter===void 0)return a;let c;try{c=await this.read(r,o)}catch(l){throw this.#s(
r),l}return!c||c.result===void 0&&s.callsAtLastBusy===void 0?a:(this.#s(r),c)}#s(e){this.#r=!0,Re(this.#t.context,{claim:e,
purpose:"undo"})}#i({runner:e},n,{keys:r},o,s){return an(e).script(wT,n,Ft(r),o,s)}async#a(e,n){let{majority:r}=this.#t,
o=a=>this.#i(a,"flight-query",e,{wantsFence:!0},ET),s=a=>{let c=a.flatMap(({answer:l})=>l?.fence??[]);return c.length<r?
void 0:{lastFence:Math.max(...c)}},{lastFence:i}=(await this.#t.decide(e.settings,n,o,s)).verdict;this.#n.onFence(i)}async read(e,n){
let{servers:r,majority:o}=this.#t,s=this.#n,i=d=>this.#i(d,"flight-query",e,{wantsFence:!1}),a=(d,m)=>{let f=d.flatMap(({
answer:b})=>b?.fence?[b]:[]),p=b=>f.filter(O=>bT(b,O)).length,[h]=f.sort((b,O)=>p(O)-p(b)),y=h?p(h):0;if(y>=o)return{found:h};
if(y+m>=o)return;if(he(d)>r.length-o)throw this.#t.outage(d);return s.chooseCopy?d.filter(({answer:b})=>b).length<o?void 0:
{found:s.chooseCopy(f)}:{}},{found:c}=(await this.#t.decide(e.settings,n,i,a)).verdict;if(c&&s.accepts(c))return cn(c);let l=c?.
fence??0,u=s.sharesFailures&&l>(s.failuresAfter??1/0);return s.onFence(l),c?.outcome==="failed"&&u?cn(c):void 0}async store(e,{
value:n,ttl:r},o){let{servers:s,majority:i}=this.#t,a={token:e.token,resultTtl:r,result:n},c=u=>this.#i(u,"flight-store",
e,a).catch(d=>{throw Bo(T(d),n)}),{verdict:l}=await this.#t.decide(e.settings,o,c,u=>{let d=q(u,"held").length>=i,m=q(u,
"gone").length>s.length-i;return d||m?{isStored:d}:void 0});return l.isStored}async storeByRelease(e,n){let r=n();return!r||
await this.#c(e,r)?"done":(r.instead&&await this.#c(e,r.instead),"failed")}async#c(e,n){let{clock:r}=this.#t.context,{commandTimeout:o}=e.
settings,s=r.monotonic()+Math.min(e.left()/2,o),i={store:this.#e,clock:r,name:e.keys.name,commandTimeout:o,until:s};try{
return await Ae(i,"store the result of",a=>this.store(e.claim,n,a)),!0}catch(a){return e.emit({type:"failed",during:"rel\
ease",error:a}),!1}}};var ea=class{readsWithGrant=!0;storesWithRelease=!0;#e;#t;constructor(e,n){this.#e=e,this.#t=n}begin(e){return new Ji(e,
this.#e,this.#t)}async read({keys:e},n){let o=await an(this.#e.runner).script(n,"flight-query",Ft(e),{wantsFence:!1});return this.#t.
accepts(o)?cn(o):void 0}async store({keys:e,token:n},{value:r,ttl:o},s){return(await an(this.#e.runner).script(s,"flight\
-store",Ft(e),{token:n,resultTtl:o,result:r})).outcome==="held"}async storeByRelease(e,n){return e.result=n,n()?"with re\
lease":"done"}};function ln({store:t},e){return t.servers?new Zi(t,e):new ea(t,e)}function ta({store:t},e,n){let r=Y(t,e.keys.name,"store the result of",n);e.emit({type:"failed",during:"release",error:r})}var kT=1e3;function Ol({began:t,settings:e}){return t+e.wait-Math.min(kT,e.wait/4)}var Sl=class{leader;retrying=new Set;failing=new Set;waitersLike(e){
return e.sharesFailures?this.failing:this.retrying}share(e){if(!e)return;let n="text"in e||e.isOutage;for(let r of n?[this.
retrying,this.failing]:[this.failing]){for(let o of r)o(e);r.clear()}}},Ty=new WeakMap;function Oy(t){let e=Ty.get(t)??new Tl(
t);return Ty.set(t,e),e}var Tl=class{calls=0;#e;#t=new Map;constructor(e){this.#e=e}async joinOrLead(e,n,r){let o=Ol(n);
for(await void 0;;){let s=this.#t.get(e)??new Sl;this.#t.set(e,s);try{if(this.#e.isClosed)throw Ce();let i=o-this.#e.clock.
monotonic(),{leader:a}=s;if(!a)return this.#n(e,s,n,r);if(i<=0)return r();let c=await ST(this.#e,n.settings,i,s.waitersLike(
n));n.sawHolder(s.leader?.holder??a.holder);let l=RT(n,c);if(l)return l}catch(i){throw this.#r(e),i}}}async#n(e,n,r,o){let s=!0,
i=l=>{if(!s)return;s=!1,n.leader=void 0,n.share(l);let u=this.#t.get(e)??n;if(this.#t.set(e,u),u!==n)for(let d of[...n.retrying,
...n.failing])d(void 0);this.#r(e)},a=()=>{s&&this.#t.get(e)===n&&this.#t.delete(e)};n.leader=r;let c;try{return c=await o(
{resign:i,stopAdmitting:a}),c}finally{i(c)}}#r(e){let n=this.#t.get(e);if(!n||n.leader)return;let[r]=n.retrying.size?n.retrying:
n.failing;r?r(void 0):this.#t.delete(e)}};function RT(t,e){if(e&&!(t.number>(e.lastCallServed??1/0))){if("text"in e)return{
text:e.text,fence:e.fence};if("thrown"in e&&e.isOutage)return{thrown:e.thrown};if("thrown"in e&&t.sharesFailures)return{
thrown:t.errorFor(e.thrown)}}}async function ST(t,{signal:e},n,r){let o=()=>{},s=new Promise(a=>{o=a});r.add(o);let{clock:i}=t;
try{return await Pn(t,e,i.monotonic()+n,a=>_(i,n,s,a).catch(()=>{}))}finally{r.delete(o)}}var TT=5e3,OT=1,na=class{settings;began;number;isUnconfirmed=!1;#e;#t;#n;#r;#o;#s;#i;constructor(e,n,r,o){let{store:s,clock:i}=e;
this.#e=e,this.#t=n,this.#n=o,this.#r=Oy(e),this.#o=new Wt(e,r),this.#s=o.share??(s.servers??[s]).every(({transport:a})=>a?.
sharesProcess),this.settings=r,this.began=i.monotonic(),this.number=++this.#r.calls}get holder(){return this.#i?.holder}sawHolder(e){
e&&(this.#i={holder:e})}get sharesFailures(){return this.#n.sharesFailures}errorFor(e){return e instanceof sn?e:new sn(this.#t.
name,{cause:e})}async run(e){let{decode:n,accept:r,fresh:o}=this.#n,s=o?void 0:0;for(;;){let i=await this.#c(e,s);if("th\
rown"in i)throw i.thrown;if("result"in i)return i.result;if("text"in i){let a=await n(i.text);if(await r(a))return a}this.#a&&
this.sawHolder(this.holder??{}),s=i.fence}}get#a(){return this.settings.wait>0&&this.#e.clock.monotonic()>Ol(this)}#c(e,n){
let r=o=>this.#l(e,n,o);return!this.#s||n===void 0?r():this.#r.joinOrLead(`${n} ${this.settings.maxOutage} ${this.#t.lock}`,
this,r)}async#l(e,n,r){let o=this.#u(n),s=ln(this.#e,o),i=this.#d(o,s);this.#i=i.report;let a;try{a=await Qe(i)}catch(h){
if(i.report.hasReachedLimit)return{thrown:h,isOutage:!0};throw h}if(a.outcome==="served")return this.#m(a,o);let c=ce.granted(
this.#e,i,a);this.sawHolder({owner:this.settings.owner}),c.signal().addEventListener("abort",()=>{c.loss&&r?.resign()});
let u=n!==0?{ttl:OT,value:hd(a.fence)}:void 0,{outcome:d,stored:m}=await this.#f(e,c,u,r);d.lastCallServed=this.#r.calls;
let f=await s.storeByRelease(c,()=>In(c.signal())?void 0:m);c.needsTimelyRelease=f!=="done";let p=await c.releaseQuietly();
if(p&&"text"in d)throw ts(p,d.result);return this.isUnconfirmed=s.storesWithRelease?!c.isFreed:f==="failed",d}#u(e){let{
sharesFailures:n,pause:r}=this.#n,o=!!this.#e.store.servers,i=this.#s&&!o&&this.settings.wait>0&&e===void 0;return new yr(
{sharesFailures:n,longestPause:r,endsAtFirstFence:i,resultsAfter:e,calls:()=>this.#r.calls})}#d(e,n){let r={calledAt:this.
began,holder:this.holder,outageLimit:this.#o,store:n,longestPause:e.longestPause,rejectsFair:!0};return new Se(this.#e,this.#t,
this.settings,r)}#m(e,n){let r=e.fence;return e.result!==void 0?{text:e.result,fence:r,lastCallServed:n.callsAtLastRead}:
n.endsAtFirstFence?{fence:r}:{thrown:new sn(this.#t.name),lastCallServed:n.callsAtLastBusy}}async#f(e,n,r,o){let{encode:s,
decode:i,ttlOf:a,sharesFailures:c}=this.#n,l=n.fence,u=d=>ta(this.#e,n,d);n.onEnd=()=>o?.stopAdmitting();try{let d=await xT(
e,n),m=await s(d);He(m,1/0)||Be('The result of "encode"',m&&Object(m),"a well-formed string");let f={text:m,fence:l,result:await i(
m)},p=a(d);return p===0?{outcome:f,stored:r}:{outcome:f,stored:{ttl:p,value:ys(l,m),refused:u,instead:r}}}catch(d){return{
outcome:{thrown:ns(d,In(n.signal()))},stored:c?{ttl:TT,value:pd(l),refused:u}:void 0}}finally{n.onEnd=void 0}}};async function xT(t,e){
try{return await t(Bt(e))}catch(n){throw $a(e,n),n}}var Ay=["keep","encode","decode","onFailure","fresh","accept","share"],bo=30*864e5,xy=1e3;function AT(t){return CT(t),t===
void 0?"":JSON.stringify(t)}function CT(t){if(!("bodyUsed"in Object(t)))return;let{status:e}=t;if(e>=400)throw new w(`Th\
e callback of singleFlight() returned a Response with status ${e}, so nothing was stored. Throw unless response.ok is tr\
ue, or return the status to store it.`)}var vT=t=>t===""?void 0:JSON.parse(t);function Cy(t){let{keep:e,encode:n=AT,decode:r=vT,
onFailure:o="retry",fresh:s=!1,accept:i=()=>!0,share:a,...c}=t??{};o!=="retry"&&o!=="fail"&&R("onFailure",o,'"retry" or \
"fail"');for(let[f,p]of Object.entries({encode:n,decode:r,accept:i}))typeof p!="function"&&R(f,p,"a function");for(let[f,
p]of Object.entries({fresh:s,share:a??!0}))typeof p!="boolean"&&R(f,p,"a boolean");_T(c);let l=o==="fail",u=typeof e=="f\
unction"?void 0:PT(e),d=Math.min(u===void 0?xy:(u||bo)/2,l?xy:bo);return{encode:n,decode:r,accept:i,fresh:s,share:a,sharesFailures:l,
ttlOf:f=>u??LT(e(f)),pause:d}}function _T({fence:t,fair:e}){if(t===!1)throw new w("singleFlight does not support fence: \
false, because it orders results by fencing token.");if(e===!0)throw new w("singleFlight does not support fair: true. Al\
l waiters get the same result, so remove the option.")}function LT(t){if(Number.parseFloat(`${t}`)<0)return 0;let e=typeof t==
"string"?rt(t):t;return typeof e=="number"&&e>bo?bo:v("keep",Number.isFinite(e)?Math.floor(e):t,0,1/0)}function PT(t){if(t===
void 0)throw new w('"keep" is required: how long to cache the result, such as "5m" (at most 30 days).');return $t("keep",
t),v("keep",t,0,bo)}var IT='Every caller gets the result. To skip the work instead, use request() with "skipIfHeld".';async function zW(t,e,n,r){
return Ho("singleFlight",n,["skipIfHeld","ifAvailable"],IT),await vy(t,e,n,r).result}async function JW(t,e,n){qr(n);let r={
keep:0,encode:()=>"",decode:()=>{},accept:()=>!0,onFailure:"retry"},{call:o,result:s,store:i}=vy(t,e,{...n,...r,fresh:!0,
share:!1},()=>{});if(await s,!o.isUnconfirmed)return;let a=T("the release was not confirmed");throw Y(i,e,"delete the re\
sult of",{...a,hint:"Call deleteResult again"})}function vy(t,e,n,r){let{context:o,settingsFor:s,keysFor:i,watch:a}=Pr(t,
"singleFlight");if(typeof n=="function")throw new w('Options with "keep" go before the callback: singleFlight(locks, nam\
e, { keep: "5m" }, compute).');typeof r!="function"&&R("compute",r,"a function"),qr(n);let c=Cy(n),l=s({...n,fence:!0},{
heldBy:"callback",extraOptions:Ay});if(l.isShared||l.steal)throw new w('singleFlight does not support "limit", "weight",\
 "mode" or "steal", because one caller computes the result for all.');let u=new na(o,i(e),l,c),d=a?a(e,r,m=>u.run(m),"se\
rved",l):u.run(r);return{call:u,result:Q(l.waitUntil,d),store:o.store}}var NT=["ttl","maxHold","commandTimeout","owner","signal","waitUntil"],DT=["at","every","repeatable","wait",...NT],ra=1e3,
ko=60*ra,MT=16*ko,qT=32*864e5,FT=250,xl='Pass the time for which the run was scheduled, or use "every" if you do not kno\
w it.';function _y(t,e){if(typeof t=="function")throw new w('Options go before the job: runScheduled(locks, name, { ever\
y: "1h" }, job).');let n=be(t,"options",DT),{at:r,every:o,repeatable:s=!1,wait:i=s?MT:ko,...a}=n;if(typeof s!="boolean"&&
R("repeatable",s,"a boolean"),r===void 0==(o===void 0))throw new w('runScheduled() needs exactly one of "at", the schedu\
led time, and "every", the shortest interval of the schedule.');return{occasion:{...r===void 0?$T(o,e):{time:UT(r,e),every:void 0},
repeatable:s},lockOptions:{...a,wait:v("wait",i,ra,1/0)}}}function $T(t,e){$t("every",t);let n=v("every",t,ra,31*864e5);
return{time:Ly(e+FT,Math.min(n,ko)),every:n}}function UT(t,e){let n=HT(t);Number.isNaN(n)&&R("at",t,"a valid Date, or th\
e controller of a Cloudflare cron trigger");let r=`"at" is ${oa(n)}`;if(n%ra!==0)throw new w(`${r}, which has millisecon\
ds, so it differs between instances. ${xl}`);if(n>e+ko)throw new w(`${r}, over a minute ahead. ${xl}`);if(n<e-qT)throw new w(
`${r}, over 32 days ago. ${xl}`);return n}function HT(t){if(Object.prototype.toString.call(t)==="[object Date]")return t.
getTime();let{scheduledTime:e}=Object(t);return typeof e!="number"?Number.NaN:new Date(Ly(e,ko)).getTime()}var oa=t=>new Date(
t).toISOString(),Ly=(t,e)=>Math.floor(t/e)*e;var Al=20,WT=36e5,Ro={runs:[]};function sa(t,e){if(e===void 0)return Ro;let n=hs(e);if(n)return n;throw new w(`The lock ${JSON.
stringify(t)} has a result that is not the history of a scheduled job. Give the job a name that singleFlight() does not \
use.`,{lockName:t})}function Py(t,{runs:e},{time:n,every:r}){let o=r===void 0?e.find(i=>i.scheduledAt===n):jT(t,e,n,r);if(o)
return o;let s=e.length<Al?-1/0:e[0].scheduledAt;if(!(n>s))throw new w(`The run of ${JSON.stringify(t)} at ${oa(n)} prec\
edes the ${Al} runs on record, so it may have happened already. Check this instance's clock, or run the job with request\
().`,{lockName:t})}function jT(t,e,n,r){let o=a=>Math.abs(a.scheduledAt-n),[s]=[...e].sort((a,c)=>o(a)-o(c));if(!s)return;
let i=o(s);if(!(i>=r/2)){if(i<Math.min(r/4,WT))return s;throw new w(`This call is ${It(i)} away from the run of ${JSON.stringify(
t)} at ${oa(s.scheduledAt)}, but "every" is ${It(r)}. Set "every" to the shortest interval of the schedule. To run the j\
ob by hand, use request().`,{lockName:t})}}function ia({runs:t}){return[...t].sort((e,n)=>n.fence-e.fence)[0]}function Iy({
runs:t},e,n){let o=[...t.filter(({scheduledAt:s})=>s!==e.scheduledAt),e].sort((s,i)=>s.scheduledAt-i.scheduledAt);return{
owner:n||void 0,runs:o.slice(-Al)}}var So=class extends yr{constructor(){super({sharesFailures:!1,longestPause:1/0,endsAtFirstFence:!1,resultsAfter:0,calls:()=>0})}},
wr=class extends So{known;learn({fence:e,result:n}){this.resultsAfter=e,this.known=n}accepts(e){return e.outcome==="kept"&&
e.fence===this.resultsAfter?e.result!==this.known:super.accepts(e)}chooseCopy(e){let n=({fence:o=0})=>o,r=({result:o=""})=>ia(
hs(o)??Ro)?.fence??0;return[...e].sort((o,s)=>n(s)-n(o)||r(s)-r(o))[0]}};var BT=35*864e5,GT=2,aa=class{#e;#t;#n;#r;#o=new wr;#s;#i;#a=Ro;#c;#l=new Map;#u=0;#d=!1;#m;constructor(e,n,r,o){this.#e=
e,this.#t=n,this.#n=r,this.#r=o,this.#c=o.time,this.#s=ln(e,this.#o);let s={begin:i=>this.#f(i)};this.#i=new Se(e,n,r,{store:s,
rejectsFair:!0})}async run(e){let n=await Qe(this.#i);if(this.#m)throw this.#m;if(n?.outcome!=="granted")return!1;let r=ce.
granted(this.#e,this.#i,n);return await rs(r,e,()=>this.#E(r)),!0}#f(e){let n=this.#s.begin(e);return{...n.tag!==void 0&&
{tag:n.tag},attempt:r=>this.#p(r,n),hasReleased:()=>this.#d||!!n.hasReleased?.()}}async#p(e,n){let{schedule:r}=this.#i,o=r.
attempts===1;for(this.#d=!1;;){let s=await n.attempt({...e,wantsTimeLeft:o});if(r.exemptAttempt(),s.outcome==="granted")
return this.#g(e,s);if(s.outcome!=="served"||(this.#o.learn(s),!this.#h()))return s;if(n.hasReleased?.())return{outcome:"\
spent"}}}#h(){let{name:e}=this.#t;try{this.#a=sa(e,this.#o.known);let n=Py(e,this.#a,this.#r);return this.#c=n?.scheduledAt??
this.#r.time,!n||this.#w(n)}catch(n){return this.#m=n,!1}}#w({fence:e,finishedAt:n}){return n!==void 0?!1:this.#r.repeatable||
this.#l.has(e)}async#g(e,n){let{claim:r,send:o}=e,s=n.fence,i=this.#l.get(s)??{scheduledAt:this.#c,fence:s,startedAt:this.#k()};
this.#l.set(s,i);let a=this.#b(i),c=await this.#s.store(r,Ny(s-1,a),o);if(c&&await this.#y(e,s-1,a))return n;if(await this.#e.
store.release({claim:r,purpose:"cleanup"},o),this.#d=!0,this.#u++<GT)return{outcome:"spent"};throw c?new E("the start of\
 the run could not be confirmed"):new E("the start of the run could not be recorded",{definitive:!0,hint:"The history ma\
y be newer than the lock's fencing token. Check the backend's clock"})}async#y({claim:e,send:n},r,o){let{resultsAfter:s=0}=this.#o;
return this.#s.readsWithGrant&&s!==0&&s<r?!0:(await ln(this.#e,new So).read(e,n))?.result===o}async#E(e){if(e.hasEnded)return;
let n=e.fence,r=this.#b({...this.#l.get(n),finishedAt:this.#k()}),o={...Ny(n,r),refused:i=>ta(this.#e,e,i)},s=await this.#s.
storeByRelease(e,()=>e.signal().aborted?void 0:o);e.needsTimelyRelease=this.#r.repeatable&&s!=="done"}#b(e){return fd(Iy(
this.#a,e,this.#n.owner))}#k(){return Math.floor(this.#e.clock.now())}};function Ny(t,e){return{value:ys(t,e),ttl:BT}}var Dy={maxOutage:1/0,maxAttempts:1/0,retry:{min:200,max:45e3,factor:1.5,jitter:.5},minHold:0,renew:!0,fence:!0,fair:!1,
mode:"exclusive",limit:1,steal:!1};async function Nj(t,e,n,r){let{context:o,settingsFor:s,keysFor:i,watch:a}=Pr(t,"runSc\
heduled"),{occasion:c,lockOptions:l}=_y(n,o.clock.now());typeof r!="function"&&R("job",r,"a function");let u=s({...l,...Dy},
{heldBy:"callback"}),d={...u,defaultRetry:u.retry},m=new aa(o,i(e),d,c),f=a?a(e,r,p=>m.run(p),"busy",d):m.run(r);return await Q(
d.waitUntil,f)}async function Dj(t,e){let{context:n,settingsFor:r,keysFor:o}=Pr(t,"lastRun"),s={keys:o(e),settings:r(Dy,
{heldBy:"callback"})},i=ln(n,new wr),a=await De(n,s.settings,e,"read the last run of",m=>i.read(s,m)),c=sa(e,a?.result),
l=ia(c);if(!l)return;let{startedAt:u,finishedAt:d}=l;return{startedAt:new Date(u),finishedAt:d===void 0?void 0:new Date(
d),owner:c.owner}}export{Er as LockBackendError,br as LockClosedError,Pe as LockError,Pt as LockLostError,w as LockOptionsError,Lt as LockTimeoutError,
_M as LocksObject,sn as SingleFlightError,hN as clientOptions,WE as createLocks,XU as database,JW as deleteResult,LM as durableObject,
pN as ioredis,Fe as isLockError,Dj as lastRun,ZD as memory,_H as mongoClientOptions,vH as mongodb,JU as mysql2Options,zU as pgOptions,
j1 as quorum,Nj as runScheduled,zW as singleFlight,L0 as upstash};
