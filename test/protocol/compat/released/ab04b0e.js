var en=Symbol.for("holdfast"),q=class extends Error{constructor(e,t={}){super(e,t),Object.assign(this,t),Object.defineProperty(
this,en,{value:!0})}},H=class extends q{name="LockTimeoutError";code="TIMEOUT"},V=class extends q{name="LockLostError";code="\
LOST"},ye=class extends q{name="LockBackendError";code="BACKEND"},v=class extends q{name="LockOptionsError";code="OPTION\
S"},ge=class extends q{name="LockClosedError";code="CLOSED"};function ke(n,e){let{[en]:t,code:r}=Object(n);return t===!0&&
(!e||r===e)}var yt=class{#e;constructor(e){this.#e=e}cancel(){clearTimeout(this.#e)}unref(){this.#e.unref?.()}},tn={now:()=>Date.now(),
monotonic:()=>performance.now(),timer:(n,e)=>new yt(setTimeout(e,Math.min(Math.max(n,0),2147483647))),random:()=>Math.random(),
randomBytes:n=>crypto.getRandomValues(new Uint8Array(n))};function we(n){return n.replace(/t[\w-]{22}(?![\w-])/g,"<token>").replace(/(:\/\/)[^\s"']*@|(Bearer )[^\s"']+/gi,"$1$2<s\
ecret>@")}function Ce(n,e=3){try{let{message:t,code:r,cause:o,errors:s}=Object(n),i=o??s?.[0],a=`${t||r||n}`.replace(/, command was:[\s\S]*/,
"");return we(a)+(i&&e?`: ${Ce(i,e-1)}`:"")}catch{return"an error that cannot be shown"}}function Ie(n,e){let t=JSON.stringify(
e).slice(1,-1),r=Ce(n).replaceAll(e,"<result>").replaceAll(t,"<result>");return Object.assign(new Error(r),{definitive:Object(
n).definitive})}var gt="Allow this user eval evalsha set get del pttl pexpire time scan @sortedset, on this key, fence.7t5:* alive.dcr7:\
* queue.b0v5:* shared.nla:* and result.qdb:*",nn="Use Redis 6.2 or later",rn="Check that Redis is up, and its address",mr=[
[/^(NOAUTH|WRONGPASS|Unauthorized|HTTP 40[13])/,"Check the password or token"],[/^NOPERM/,gt],[/^(ERR )?(The user executing the script|ACL failure in script)/,
gt,!1,!0],[/^WRONGTYPE/,"Something else is at this key: take another name or prefix"],[/^OOM/,"Free memory, or raise max\
memory"],[/^ERR DB capacity/,"Delete keys, or take a larger plan"],[/^(ERR max .*size|HTTP 413)/,"Take a shorter name, o\
r leave a smaller result"],[/Too many subrequests/,"Wait less, or raise the limit of this Worker"],[/^ERR max .*request/,
"Raise the quota, or poll less"],[/^ERR max .*(clients|connections)/,"Close connections, or allow more",!0],[/^(ERR )?unknown( redis)? command called/i,
nn,!1,!0],[/^(ERR )?unknown command/i,nn],[/^(MOVED|ASK) /,"This is a Redis Cluster: use a client for one"],[/^CROSSSLOT/,
"Use a Redis that finds the slot of a key as Redis Cluster does"],[/^DENIED/,"Set a password on the server"],[/^MISCONF/,
"Check its disk",!0],[/^NOREPLICAS/,"Connect replicas",!0],[/^READONLY/,"Connect to the master",!0],[/^(LOADING|MASTERDOWN|CLUSTERDOWN|TRYAGAIN|BUSY|NOSCRIPT|HTTP 429)/,
"Try again later",!0]],hr=/^(Command failed: |ERR Error running script .*?: (?=@user_script)|@user_script: ?\d+: |-)+|\.*( script: \w+, on @user_script:\d+)?\.*$/g;
function pr(n){let{digest:e,code:t,$$typeof:r}=Object(n);return typeof e=="string"||t==="NEXT_STATIC_GEN_BAILOUT"||typeof r==
"symbol"}function R(n){let{outage:e}=Object(n);if(e)return e;let t=Ce(n).replace(hr,"");if(pr(n))return{text:t,hint:"",refused:!0,
passing:!1,steering:n};let r=Object(n).definitive===!0,o=[/$/,rn,!r,!r],[,s,i=!1,a]=mr.find(([l])=>l.test(t))??o;return{
text:t,hint:yr(n)??s,refused:!a,passing:i}}function yr(n){let{hint:e}=Object(n);return typeof e=="string"&&e?we(e):void 0}
function ie(n,e,{text:t,hint:r,errors:o}){let s=new Error(t);return new ye(`Redis did not ${e} ${JSON.stringify(n)}: ${t}\
. ${r}.`,{lockName:n,cause:s,errors:o??[s]})}function Ne(n){let{hint:e,text:t}=R(n);return e===gt&&!/ 'eval/i.test(t)}function on(n){
let{hint:e,text:t}=R(n);return e===rn&&t.startsWith("ERR ")}var kt=new WeakMap;function gr(n){let e=kt.get(n);if(e)return e;let t=new Set,r=()=>{for(let s of[...t])s()},o={callbacks:t,
listener:r};return kt.set(n,o),n.addEventListener("abort",r),o}function Ge(n,e){if(n.aborted)return e(),()=>{};let{callbacks:t,
listener:r}=gr(n);return t.add(e),()=>{!t.delete(e)||t.size||(kt.delete(n),n.removeEventListener("abort",r))}}var ae={min:100,max:1e3,factor:1.12,jitter:.5},kr=5;function Me(n,e,t){let r=Math.min(t.max,t.min*t.factor**(n-1));return wt(
Math.min(t.max,r*(1+t.jitter*(2*e-1))))}function wt(n){return Math.max(kr,Number(n)||0)}function $e(n,{mono:e,wall:t}){return Math.max(n.monotonic()-e,n.now()-t)}function W(n){return n-n/100-2}function _e(n){
return Math.min(n/10,25)}var C=class{stopped;abandon;stop(e){this.stopped??={reason:e},this.abandon?.(e)}};function bt(n,e,t){let r=n.timer(e,()=>{
r=n.timer(0,t)});return{cancel:()=>r.cancel()}}function I(n,e,t,r){return new Promise((o,s)=>{if(r?.stopped)return s(r.stopped.
reason);let i,a=u=>{l(),s(u)},l=()=>{i?.cancel(),r?.abandon===a&&(r.abandon=void 0)};r&&(r.abandon=a);try{t(e).then(u=>{
l(),o(u)},a),r?.stopped||(i=bt(n,e,()=>a(new Error(`no answer within ${Math.round(e)} ms`))))}catch(u){a(u)}})}function Ve(n,e,t,r){
return new Promise((o,s)=>{if(t.stopped)return s(t.stopped.reason);let i=u=>{l.cancel(),s(u)},a=()=>{l.cancel(),t.abandon===
i&&(t.abandon=void 0),o()},l=n.timer(e,a);t.abandon=i,r?.(a)})}var wr={min:50,max:5e3,factor:2,jitter:1},br=50;function M(n,e,t){let{clock:r,commandTimeout:o,first:s=o,scope:i}=n,a=r.
monotonic(),{began:l=a}=n,u=Math.max(1,Math.min(s,l+o-a));return t(c=>I(r,u,c,i)).catch(c=>Er(c,n,l,e,t))}async function Er(n,{
name:e,commandTimeout:t,until:r,scope:o,late:s,background:i,...a},l,u,c){let{clock:f}=a,p;try{for(let d=1;;d++){let m=R(
n);if(m.steering)throw m.steering;let h=f.monotonic(),y=r-h;if(!m.passing||y<br)throw ie(e,u,m);s&&(p??=f.timer(Math.max(
0,l+t-h),()=>{f=i??f,s()}));let g=Math.min(Me(d,f.random(),wr),y/2),k=Math.min(t,y-g);await Ve(f,g,o??new C).catch(()=>{});
try{return await c(w=>I(f,k,w,o))}catch(w){n=w}}}finally{p?.cancel()}}async function Tr({background:n,cleanUps:e},t,r,o){let{commandTimeout:s}=t.settings,{name:i}=t.keys,a=new C,l=M({clock:n,
name:i,commandTimeout:s,until:o,scope:a},"clean up after",c=>r.release(t,c)),u={until:o+s,over:()=>l,end:()=>a.stop({definitive:!0,
message:"given up"})};e.add(u,n.monotonic());try{await l}finally{e.delete(u)}}async function $(n,e,t){let{background:r,emit:o,
store:s}=n,{keys:i,settings:a}=e,l=r.monotonic(),u=l+a.ttl,c=Promise.all((t??s.parts??[s]).map(f=>Tr(n,e,f,u).catch(p=>{
let d=r.monotonic()-l;o?.({type:"failed",name:i.name,ms:d,attempts:1,owner:a.owner,during:"clean-up",error:p})})));Et(a.
waitUntil,c),await c}async function Et(n,e){try{await(typeof n=="function"?n(e):n?.waitUntil(e))}catch{}}var sn="fence.7t5:",ee="queue.b0v5:",be="result.qdb:",Tt="alive.dcr7:",St="shared.nla:",xt=[sn,ee,be,Tt,St];function B(n,e){
return typeof n!="string"||/\p{Cs}/u.test(n)?!1:n.length*3<=e||new TextEncoder().encode(n).length<=e}function Ue(n,e){if(!e||
!B(e,1024)||!B(n,1024))return;let t=n+e;if(!xt.some(r=>t.startsWith(r)))return{name:e,lock:t,record:sn+t}}var Te=864e5,Sr={ms:1,s:1e3,m:6e4,h:36e5};function S(n,e,t){let r=Object.prototype.toString.call(e).slice(8,-1),o=r==="O\
bject"||r==="Array"?"an object":`of type ${r}`,s=typeof e=="string"?JSON.stringify(e):Object(e)===e?o:String(e);throw new v(
`${n} is ${s}: expected ${t}.`)}function He(n,e,t,r,o,s){if(typeof t=="number"&&t>=r&&t<=o)return t;S(n,e,`${s} from ${r}\
 to ${o}`)}var vt=n=>Number.isSafeInteger(n)||n===1/0?n:void 0;function G(n,e,t,r){let[,o,s=""]=typeof e=="string"&&/^(\d+(?:\.\d+)?) ?(ms|s|m|h)$/.
exec(e)||[],i=o?Math.round(Number(o)*Sr[s]*1e3)/1e3:e;return He(n,e,vt(i),t,r,'whole milliseconds, or "250ms", "30s", "5\
m", "1h",')}function Se(n){let e=typeof n=="number"||typeof n=="string"?Number(n):0;return e>0&&e<1e3&&S("ttl",n,`"${n}s\
" or "${n}ms": below 1000 a bare number is ambiguous`),G("ttl",n,20,Te)}function xr(n){if(typeof n=="function")return n;
let e=je(n,"retry",Object.keys(ae)),{min:t=ae.min}=e,r={...ae,max:Math.max(ae.max,t),...e};for(let[o,s]of Object.entries(
r)){let i=o==="factor"?1:o==="max"?t:0;He(`retry.${o}`,s,s,i,o==="jitter"?1:Te,"a number")}return r}function Ar(n,e){if(typeof(Object(
n).waitUntil??n)!="function"&&S(e,n,"a function, or an object that has it"),typeof n=="function"&&vr(n))throw new v("wai\
tUntil was taken from its object, and fails without it: pass the object, waitUntil: ctx.");return n}function vr(n){if(n.
name!=="waitUntil"||!/^waitUntil\(|\[native code]/.test(String(n)))return!1;try{return n(Promise.resolve()),!1}catch(e){
return e instanceof TypeError}}var At=(n,e)=>(t,r)=>G(r,t,n,e),le=(n,e)=>(t,r)=>n(t)?t:S(r,t,e),Ee=le(n=>typeof n=="bool\
ean","a boolean"),an={ttl:Se,wait:At(0,1/0),maxAttempts:(n,e)=>He(e,n,vt(n),1,1/0,"a whole number"),retry:xr,commandTimeout:At(
1,Te),renew:Ee,maxHold:n=>n,minHold:At(0,Te),fair:Ee,fence:Ee,owner:le(n=>B(n,256),"well-formed text of up to 256 bytes"),
signal:le(n=>n===null||typeof n.aborted=="boolean"&&typeof n.addEventListener=="function","an AbortSignal"),waitUntil:Ar,
mode:le(n=>n==="exclusive"||n==="shared",'"exclusive" or "shared"'),limit:(n,e)=>He(e,n,vt(n),1,1/0,"a whole number"),steal:Ee},
Rr={ifAvailable:Ee,prefix:le(n=>B(n,1024),"a string, well-formed and of up to 1024 bytes"),clock:n=>n,onEvent:le(n=>typeof n==
"function","a function")};function je(n,e,t){let r=Object.entries(Object(n)),o=!r.length&&Object.prototype.toString.call(
n)!=="[object Object]";typeof n=="function"&&S(e,n,"an object; a callback is the last argument of request"),(Object(n)!==
n||o)&&S(e,n,"an object");let s=r.filter(([,i])=>i!==void 0);for(let[i]of s)t.includes(i)||S(`A name in ${e}`,i,`one of ${t.
join(", ")}`);return Object.fromEntries(s)}var Pr={};function xe(n,e=[]){if(n===void 0)return Pr;let t=je(n,"options",[...Object.
keys(an),...e]);for(let r in t){let o=an[r]??Rr[r];o&&(t[r]=o(t[r],r))}return t}function De(n,e){let{minHold:t=0,owner:r,
signal:o,waitUntil:s,fair:i}=n,a=Math.max(n.ttl??3e4,t),{mode:l,limit:u=l==="shared"?1/0:1,steal:c=!1}=n;if(u>1&&(c||l===
"exclusive"))throw new v(`${c?"steal: true":'mode: "exclusive"'} is for one holder: leave out the limit.`);let f=G("maxH\
old",n.maxHold??Math.max(9e5,a),a,1/0);return{ttl:a,minHold:t,maxHold:f,wait:n.wait??1e4,maxAttempts:n.maxAttempts??1/0,
retry:n.retry??ae,commandTimeout:Math.min(n.commandTimeout??5e3,a),renew:n.renew??e,fair:i,fence:n.fence??!0,limit:u,steal:c,
owner:r,signal:o||void 0,waitUntil:s,ifAvailable:n.ifAvailable??!1,recordTtl:a+(f===1/0?Te:f)+36e5}}function Fe(n,{retry:e},t){
return typeof e=="function"?e(n):Me(n,t.random(),e)}function ln(n,e){let t=Ue(n,e);if(t)return t;let r="text of 1 to 102\
4 bytes";(typeof e!="string"||!e)&&S("The name",e,`${r}, such as "invoice:42"`),B(e,1024)||S("The name",e,`well-formed ${r}`),
S("The name",e,`one that after the prefix does not start with ${xt.join(" ")}`)}var Lr=6e4,ce=class{size=0;#e;#t;add(e,t){for(let r=Math.min(2,this.size);r>0;r--){let o=this.#e;this.delete(o),o.until>=
t-Lr&&this.#n(o)}this.#n(e)}#n(e){e.list=this,e.before=this.#t,this.#t?this.#t.after=e:this.#e=e,this.#t=e,this.size++}delete(e){
let{list:t,before:r,after:o}=e;t===this&&(r?r.after=o:this.#e=o,o?o.before=r:this.#t=r,e.list=e.before=e.after=void 0,this.
size--)}*[Symbol.iterator](){for(let e=this.#e;e;e=e.after)yield e}},Ae=Symbol("holdfast");function Y(){return new ge("T\
hese locks were closed.")}function cn(n){return{now:()=>n.now(),monotonic:()=>n.monotonic(),timer(e,t){let r=n.timer(e,t);
return r.unref(),r},random:()=>n.random(),randomBytes:e=>n.randomBytes(e)}}var dn=10,Q=class{keys;settings;token="";waits;began;until;plain=!1;askTime=!1;longestPause=1/0;#e;#t;#n;#r=new C;#s;#o=!1;#a=0;#i=0;#l=!1;#c;#d;#g;#m=-1/0;#u=1/0;#h;#p=!1;constructor(e,t,r,o,s=e.
store){this.#e=e,this.#t=s,this.keys=t,this.settings=r,this.#n=o,this.waits=!o&&r.wait>0,this.began=e.clock.monotonic(),
this.until=this.began+(this.waits?r.wait:r.commandTimeout)}run(){return this.#e.waits.add(this,this.began),this.#s=this.#k(),
this.#s}over(){return this.#s??Promise.resolve()}end(){this.#r.stop(Y())}wake(){this.#p=!0,this.#h?.()}pause(){return Fe(
this.#a,this.settings,this.#e.clock)}async#k(){let{signal:e}=this.settings,t=e&&Ge(e,()=>this.#r.stop(e.reason)),r=!1;try{
for(let{began:o}=this;;o=this.#e.clock.monotonic()){let s=await this.#w(o);if(r=s?.outcome==="granted"||s?.outcome==="se\
rved",r)return s;if(!await this.#v(o,s))break}}finally{t?.(),this.#e.waits.delete(this);let o=this.#t.leave?.(this),s=this.#i?
o:void 0;(r?this.#o&&(s||this.#l):s||this.#y())&&this.#f(s)}if(!(this.#d&&this.#n))throw this.#d?this.#P(this.#d):this.#x()}#y(){
return this.#l||this.#i>0&&(!!this.#r.stopped||!!this.#d&&this.settings.fence&&this.waits)}#f(e=this.#t.leave?.(this)){let{
keys:t,settings:r,token:o}=this;o&&$(this.#e,{keys:t,settings:r,token:o,who:e}),this.token="",this.#l=!1}#b=e=>{let{clock:t}=this.#e,
r=this.#i?t.monotonic():this.began,o=Math.max(1,Math.min(this.settings.commandTimeout,this.until-r));return I(t,o,i=>(this.#i++,
this.#l=!0,e(i)),this.#r)};#w(e){let{tokens:t}=this.#e,{settings:r}=this;this.#c?.()&&(this.#l&&this.#f(),this.token=""),
this.#c=void 0,this.#p=!1,this.token||=t.mint(r.owner,!!this.#t.relays,r.limit),this.#a++,this.plain=this.#a===1&&!r.fence&&
r.maxAttempts>1,this.askTime=this.waits&&this.#m<=e;let o=this.#l,s=this.#i;return this.#t.acquire(this,this.#b).then(i=>(this.#l=
o,this.#A(i,e)),i=>this.#T(i,o,this.#i-s))}#T(e,t,r){if(this.#r.stopped)throw this.#r.stopped.reason;let o=R(e);if(this.#l=
t||!o.refused||r>1,o.givesBack&&(this.#l=t,this.#c=()=>!0),o.steering)throw o.steering;if(this.#R(o),!o.passing)throw this.#x()}#A(e,t){
let{clock:r}=this.#e,{ttl:o}=this.settings,s=r.monotonic();return this.#u=Math.min(this.#u,s-t),this.#c=e.isSpent,e.outcome===
"granted"?(e.left=Math.min(e.left,o),W(e.left)-Math.max(s-e.mono,r.now()-e.wall)>_e(o)?(this.#S("acquired"),e):(this.#g=
R("the grant was over when its answer came"),this.#f(),{...e,outcome:"spent"})):(this.#o=e.outcome==="served",e.outcome===
"spent"&&!e.isSpent&&(this.token=""),e.outcome==="spent"||this.#o||(this.#d||this.#S("waiting"),this.#d=e,e.left>=0&&(this.#m=
s+e.left+1)),e)}#R(e){let t=this.#e.clock.monotonic()>=this.until-1;if(this.#g&&t&&!e.refused)return;let r=t&&this.waits&&
this.settings.wait<this.settings.commandTimeout;this.#g=r?{...e,hint:`${e.hint}; the wait was shorter than its answer`}:
e}async#v(e,t){let{clock:r}=this.#e,{maxAttempts:o,commandTimeout:s}=this.settings,i=r.monotonic(),a=this.until-dn-(this.#u===
1/0?0:this.#u);if(!this.waits||this.#i>=o||i>=this.until-dn||e>=a)return!1;if(t?.outcome==="spent"&&!t.isSpent)return!0;
let l=this.#c?.()?2*r.random()*Math.min(i-e,s):0,u=wt(t?.pause??Math.min(this.pause(),this.longestPause))+l;return this.#m>
e&&(u=Math.min(u,Math.max(this.#m-i,1))),!this.#p&&a>i&&await Ve(r,Math.min(u,a-i),this.#r,c=>{this.#h=c}),this.#h=void 0,
!0}#S(e){let{emit:t,clock:r}=this.#e,{owner:o}=this.settings;t?.({type:e,name:this.keys.name,ms:r.monotonic()-this.began,
attempts:this.#i,owner:o})}#x(){let{emit:e,clock:t}=this.#e,{name:r}=this.keys,o=ie(r,"grant",this.#g??R("no usable answ\
er")),s=t.monotonic()-this.began;return e?.({type:"failed",name:r,ms:s,attempts:this.#i,owner:this.settings.owner,during:"\
acquire",error:o}),o}#P({label:e}){let{name:t}=this.keys,r=Math.round(this.#e.clock.monotonic()-this.began),o=e===this.settings.
owner?", this caller's own label":"",s=e?` by ${JSON.stringify(e)}${o}`:"",i=`${JSON.stringify(t)} was held${s} for all \
of ${r} ms. Wait longer, or try again later.`;return new H(i,{lockName:t,waited:r,attempts:this.#i,holder:e||void 0})}};async function Rt(n,e,t){let r=e.monotonic()+t;for(let o=t;n.size&&o>0;o=r-e.monotonic())await I(e,o,()=>Promise.allSettled(
[...n].map(i=>i.over()))).catch(()=>{})}async function Pt(n){await Promise.all([...n].map(e=>e.end()))}async function un({
store:n,clock:e,waits:t,holds:r,cleanUps:o},s,i){await Pt(t),await Rt(t,e,i),n.close?.(),await Rt(r,e,s),await Pt(r),await Rt(
o,e,i),await Pt(o)}var Or={expired:"its time ran out. Take a longer ttl, use renew, or do not block the event loop",unreachable:"its time r\
an out while Redis did not answer",deleted:"its key was gone. Look for eviction, a failover or a DEL",taken:"somebody el\
se took it","max-hold":"it was held for maxHold. Raise that, or extend()",closed:"close() was called"};function X(n,e,t,r){
let o=`The lock ${JSON.stringify(n)} was lost: ${r??Or[e]}.`;return new V(o,{lockName:n,reason:e,result:t})}var Ke=class{#e;#t="";#n=0;constructor(e){this.#e=e}mint(e,t,r=1){if(this.#n===this.#t.length){let i=btoa(String.fromCharCode(
...this.#e.randomBytes(4224)));this.#t=i.replaceAll("+","-").replaceAll("/","_"),this.#n=0}let o=this.#t.slice(this.#n,this.#n+
22);this.#n+=22;let s=r>1?`t${o}:${r===1/0?"*":r}`:t?`t${o}:`:`t${o}`;return e?`${s} ${e}`:s}};function fn(n){return typeof n==
"string"&&/^t[\w-]{22}(:(\*|\d+)?)?( |$)/.test(n)}function qe(n){let e=n.indexOf(" ");return e<0?void 0:n.slice(e+1)||void 0}
function ve(n){if(n.length<25||n[24]===" ")return 1;let[,e]=/^.{23}:(\*|\d+)/.exec(n)??[];return e==="*"?1/0:Number(e??1)}var j=class{keys;settings;token;fence;inLine;owner;ttl;leaves;stopped;#e;#t;#n=-1/0;#r=-1/0;#s=!1;#o;#a="expired";#i;#l=1/0;#c;#d=0;#g=0;#m;#u=new C;#h;#p;#k=0;#y;#f;#b;constructor(e,t,r,{
token:o,fence:s,inLine:i},a){this.#e=e,this.keys=t,this.settings=r,this.token=o,this.fence=s,this.inLine=i,this.owner=qe(
o),this.ttl=r.ttl,this.#t=a,this.#c=r.renew,this.#i=r.renew?this.#t+r.maxHold:1/0}get until(){return this.#y?this.#n+this.
settings.commandTimeout:this.#n}#w(){let{clock:e}=this.#e;return Math.min(this.#n-e.monotonic(),this.#r-e.now())}left(){
let e=this.#w();return e<=0&&this.#s&&this.lose(this.#a),this.#o?0:Math.max(0,e)}expiresAt(){return Math.floor(this.#e.clock.
now()+this.#w())}usable(){return this.left()>0||!(this.#o||this.#s||this.#e.closing)}prolong({mono:e,wall:t,left:r}){let{
clock:o,holds:s}=this.#e,i=W(r),a=o.monotonic(),l=o.now(),u=Math.min(e-a,t-l)+i;if(u>Math.min(this.#n-a,this.#r-l)&&(this.#n=
e+i,this.#r=t+i),!this.#s){if(this.#s=!0,u<=0){this.lose(this.#a);return}if(s.add(this,a),this.#c){let c=Math.min(this.ttl,
u+r-i),f=c<this.ttl/2;this.#d=f?c:this.ttl,this.#l=a+c/(f?12:3)}this.#A(a,u)}}#T=()=>this.#A(this.#e.clock.monotonic(),this.
left());#A(e,t){this.#m?.cancel();let r=t-_e(this.ttl);if(this.#o||(e>=this.#i?this.lose("max-hold"):r<=0&&this.lose(this.#a),
this.#o))return;e>=this.#l&&this.#R(e);let o=Math.min(r,this.#i-e,this.#l-e);this.#m=this.#e.background.timer(Math.max(1,
o),this.#T)}async#R(e){if(this.#l=1/0,!this.#c||e>=this.#t+this.settings.maxHold)return;let{background:t}=this.#e,r=++this.#g,
o=this.#d<this.ttl?this.left()/2:this.ttl/3,s=Math.min(this.settings.commandTimeout,o);try{let i=await this.#v("renew",this.
ttl,{clock:t,commandTimeout:s,until:0,scope:this.#u});this.#a="expired",this.#d=this.ttl,i&&this.#E({type:"renewed",attempts:r}),
this.#l=t.monotonic()+this.#d/3}catch(i){this.#a="unreachable",this.#o||this.#E({type:"failed",during:"renew",attempts:r,
error:i}),this.#l=e+this.#d/6}this.#T()}drop(){this.#c=!1}refresh(e,t){let{clock:r}=this.#e,{commandTimeout:o}=this.settings,
s=this.#d&&this.#d<this.ttl?this.#d/12:void 0;return this.#v(e,t,{clock:r,commandTimeout:o,first:s,until:r.monotonic()+o})}#v(e,t,r){
return this.#S(r.clock,async()=>{if(!this.usable())return!1;let o=await M({name:this.keys.name,...r},e,s=>this.#e.store.
extend(this,t,s));return this.usable()?(o.outcome==="held"?this.prolong(o):this.lose(this.#s?o.outcome==="gone"?"deleted":
"taken":"expired"),this.left()>0):!1})}async extend(e){if(this.#e.store.check?.({ttl:e}),!await this.refresh("extend",e))
throw this.lossError();if(this.ttl=Math.max(this.ttl,e),this.#i=Math.max(this.#i,this.#n),this.#T(),!this.left())throw this.
lossError();return this.expiresAt()}lose(e){if(this.#o)return;let t=X(this.keys.name,e);this.stop(t);try{this.#h?.abort(
t)}catch{}this.#E({type:"lost",reason:e,error:t})}stop(e){this.#o??=e,this.#m?.cancel(),e!=="released"&&this.#u.stop(e),
this.#e.holds.delete(this),this.stopped?.(),this.#b?.()}over(){return this.#y??new Promise(e=>{this.#b=e})}end(){return this.#y?
this.#u.stop({definitive:!0,message:"given up"}):(this.lose("closed"),this.conclude(this.#e.clock.monotonic()+this.settings.
commandTimeout))}#S(e,t){let r=this.#p,o=r?I(e,this.#k*this.settings.commandTimeout,()=>r).then(t,t):t();return this.#k++,
this.#p=o,o.then(this.#x,this.#x),o}#x=()=>{--this.#k===0&&(this.#p=void 0)};keepFor(){let{minHold:e}=this.settings;return e&&
Math.max(0,Math.ceil(e-(this.#e.clock.monotonic()-this.#t)))}release(e,t){return this.#y??=this.#P(e,t),this.#y}async#P(e,t){
let r=this.left()>0,o=this.#o,s=o instanceof V?o.reason:void 0;if(o==="handed over"||s==="deleted"||s==="taken")return!1;
this.stop("released");let{clock:i,background:a,cleanUps:l,store:u}=this.#e,{commandTimeout:c}=this.settings,f=i.monotonic(),
p={clock:i,name:this.keys.name,commandTimeout:c,began:f,until:e??(this.#s?this.#n:f+c),scope:o?new C:this.#u,late:t,background:a};
this.#u=p.scope;let d=()=>(this.#u.abandon?.("given up"),M(p,"release",h=>u.release(this,h)));l.add(this,f);let m;try{m=
await(this.#p?this.#S(i,d):d())}catch(h){throw this.#E({type:"failed",during:"release",error:h}),h}finally{l.delete(this)}
return m==="forced"?this.#f="taken":m==="unrecorded"?this.#f="deleted":m==="gone"&&!(r&&this.#w()>0)&&(this.#f="expired"),
this.#f?o||this.#E({type:"lost",reason:this.#f,error:X(this.keys.name,this.#f)}):this.#E({type:"released"}),!this.#f}conclude(e){
this.left();let t=this.#o;return new Promise(r=>{let o=()=>r(t instanceof V?t.reason:this.#f);this.release(e,o).then(o,o)})}signal(){
return this.left(),this.#h??=new AbortController,this.#o instanceof V&&this.#h.abort(this.#o),this.#h.signal}lossError(){
let e=this.#o;return e instanceof V?e:X(this.keys.name,e?"deleted":"closed",void 0,e&&`it was ${e}`)}#E(e){let{emit:t,clock:r}=this.#e,
{name:o}=this.keys;t?.({name:o,ms:r.monotonic()-this.#t,attempts:1,owner:this.owner,...e})}};function de(n,{keys:e,settings:t,
token:r},o){let s={token:r,fence:o.fence,inLine:!!o.inLine},i=new j(n,e,t,s,n.clock.monotonic());return i.prolong(o),i}var hn=({token:n})=>ve(n)>1?"shared":"exclusive",_=Symbol("hold"),mn={remaining:n=>n.left(),extend:async(n,e)=>n.extend(
e===void 0?n.ttl:Se(e)),verify:n=>n.refresh("verify"),release:n=>n.release(),[Symbol.asyncDispose]:async n=>{await n.conclude()},
handOver(n){if(n.names)throw new v("A lease of several names cannot be handed over.");if(!n.usable())throw n.lossError();
n.stop("handed over");let{keys:e,token:t,fence:r,ttl:o,inLine:s,settings:i}=n;return{name:e.name,token:t,fence:r,ttl:o,minHold:n.
keepFor(),fair:s||!!i.fair}},toJSON:n=>({name:n.keys.name,owner:n.owner,mode:hn(n),expiresAt:n.expiresAt()})},Ot=class n{static{
for(let e of Reflect.ownKeys(mn)){let t=mn[e];Object.defineProperty(n.prototype,e,{configurable:!0,get(){let r=this[_]();
return(...o)=>t(r,...o)},set(r){Object.defineProperty(this,e,{value:r,writable:!0,configurable:!0})}})}}constructor(e){Object.
defineProperty(this,_,{value:()=>e})}get name(){return this[_]().keys.name}get names(){let{names:e,keys:t}=this[_]();return e??
[t.name]}get token(){return this[_]().token}get owner(){return this[_]().owner}get mode(){return hn(this[_]())}get fence(){
let{fence:e,keys:t}=this[_]();if(e)return e;throw new v("There is no fence: take the lock without fence: false.",{lockName:t.
name})}get expiresAt(){return this[_]().expiresAt()}get held(){return this[_]().left()>0}get signal(){return this[_]().signal()}};
function Re(n){return new Ot(n)}var Lt;function We(n){let e=Re(n);return!n.settings.renew||!globalThis.FinalizationRegistry||
(Lt??=new FinalizationRegistry(t=>t.drop()),Lt.register(e,n,n),n.stopped=()=>Lt?.unregister(n)),e}function pn(n,{holds:e},{keys:t,settings:r}){if(r.signal?.aborted||!ke(n,"TIMEOUT")||![...e].some(c=>c instanceof j&&c.keys.
lock===t.lock&&c.left()>0))return n;let{message:s,waited:i,attempts:a,holder:l}=n,u="This process holds it itself: a cal\
l inside the callback of the same name waits for itself.";return new H(`${s} ${u}`,{lockName:t.name,waited:i,attempts:a,
holder:l})}function Be({clock:n},{commandTimeout:e},t,r,o){return M({clock:n,name:t,commandTimeout:e,until:n.monotonic()+e},r,o)}async function Ct(n,e,t){
let{name:r}=t,o=await Be(n,e,r,"report on",h=>n.store.query({keys:t,settings:e},h)),{outcome:s,left:i,label:a,fence:l,waiting:u,
holders:c=[]}=o,f=s==="free"?0:i<0?1/0:i,p=c.filter(([h])=>h[0]!==".").map(([h,y])=>({owner:qe(h),fence:l,remaining:y,mode:"\
shared"}));s==="held"&&p.push({owner:a||void 0,fence:l,remaining:f});let d=p.length>0,m={name:r,held:d,kept:!d&&s!=="fre\
e",holders:p,remaining:f};return(u||e.fair&&u!==void 0)&&(m.waiting=u),m}async function*yn(n,e,t){let r=new Set,o=s=>Be(
n,e,t,"list",i=>i(s));for await(let s of n.store.scan(t,e,o)){let i=Ue(t,s.slice(t.length));if(!i||r.has(s))continue;r.add(
s);let a=await Ct(n,e,i);a.remaining&&(yield a)}}async function gn(n,e,t){let{store:r,clock:o,tokens:s}=n,{name:i}=t,a={
...e,fence:!0},l={keys:t,settings:a,token:s.mint(a.owner,!!r.relays)},u=o.monotonic();try{for(let c=1;;c++){let f=await Be(
n,a,i,"free",d=>r.force(l,d));if(f==="granted")break;if(f!=="busy")return!1;let p=Math.round(o.monotonic()-u);if(n.closing||
p>=a.commandTimeout){let d=`${JSON.stringify(i)} went from holder to holder for all of ${p} ms. Stop them first.`;throw new H(
d,{lockName:i,waited:p,attempts:c})}}return await Be(n,a,i,"free",c=>r.release(l,c)),!0}catch(c){throw n.closing||$(n,l),
c}}var Ye=class{names;keys;settings;#e;#t;#n;constructor(e,t){this.names=e.map(({name:r})=>r),this.#e=t,this.#t=t.find(r=>r.
keys===e[0]),this.keys=this.#t.keys,this.settings=this.#t.settings}get token(){return this.#t.token}get fence(){return this.#t.
fence}get owner(){return this.#t.owner}get inLine(){return this.#t.inLine}get ttl(){return this.#t.ttl}get stopped(){return this.#t.
stopped}set stopped(e){this.#t.stopped=e}left(){return Math.min(...this.#e.map(e=>e.left()))}expiresAt(){return Math.min(
...this.#e.map(e=>e.expiresAt()))}keepFor(){return Math.max(...this.#e.map(e=>e.keepFor()))}usable(){return this.#e.every(
e=>e.usable())}drop(){for(let e of this.#e)e.drop()}stop(e){for(let t of this.#e)t.stop(e)}async refresh(e,t){return(await Promise.
all(this.#e.map(o=>o.refresh(e,t)))).every(Boolean)}async extend(e){return Math.min(...await Promise.all(this.#e.map(t=>t.
extend(e))))}async release(){return(await Promise.all(this.#e.map(t=>t.release()))).every(Boolean)}async conclude(){return(await Promise.
all(this.#e.map(t=>t.conclude()))).find(Boolean)}lossError(){return(this.#e.find(e=>!e.usable())??this.#t).lossError()}signal(){
if(this.#n)return this.#n.signal;let e=new AbortController;this.#n=e;for(let t of this.#e){let r=t.signal(),o=()=>e.abort(
r.reason);r.aborted?o():r.addEventListener("abort",o)}return e.signal}};var Cr=(n,e)=>n.lock<e.lock?-1:1,Ir=n=>Promise.all(n.map(e=>e.conclude()));async function kn(n,e,t,r,o){let{clock:s}=n,i=s.
monotonic()+t.wait,a=[...e].sort(Cr);for(;;){let l=[];try{for(let f of a){if(n.closing)throw Y();let p=Math.max(0,i-s.monotonic()),
d=new Q(n,f,{...t,wait:p,fence:!0,renew:!0},r),m=await o(d);if(!m)return;l.push(de(n,d,m))}let u=await Nr(n,l,t);if(u)return l.
length=0,new Ye(e,u);let c=l.find(f=>!f.left());if(r||s.monotonic()>=i)throw(c??l[0]).lossError()}finally{await Ir(l)}}}
async function Nr(n,e,t){let{clock:r}=n,o=n.store,{commandTimeout:s}=t,i=Math.max(...e.map(c=>c.fence)),a=r.monotonic()+
s,l=await Promise.all(e.map(c=>M({clock:r,name:c.keys.name,commandTimeout:s,until:a},"grant",f=>o.join(c,i,f))));if(l.some(
({outcome:c})=>c!=="held")||e.some(c=>!c.left()))return;let u=r.monotonic();return e.map((c,f)=>{c.stop("handed over");let p={
token:c.token,fence:t.fence?i:void 0,inLine:c.inLine},d=new j(n,c.keys,t,p,u);return d.prolong(l[f]),d})}function O(n){return{mono:n.monotonic(),wall:n.now()}}var Gr=["next","watch","waiting"],Mr=/^(0|[1-9]\d{0,15})$/;function Qe(n){
let e=typeof n=="string"&&Mr.test(n)?Number(n):n;return Number.isSafeInteger(e)&&e>=0?e:Number.NaN}function $r(n){let e=Qe(
n);return e===1?["freed",-1,"","="]:e>1e15?["granted",Number.MAX_SAFE_INTEGER,e,"="]:n}function te(n,e,t){let r=Array.isArray(
n)?n:$r(n);if(Array.isArray(r)&&r.length===(Gr.includes(r[0])?5:4)){let[o,s,i,a,l=0]=r,u=s===-1||s==="-1"?-1:Qe(s),c=i===
""?void 0:Qe(i),f=Qe(l),p=u>=-1&&c!==0&&!Number.isNaN(c)&&f>=0;if(e.includes(o)&&p&&`${a}`[0]==="=")return{outcome:o,left:u,
fence:c,label:a.slice(1),number:f,mono:t.mono,wall:t.wall}}throw N(n)}function N(n){return new Error(`not an answer: ${we(
`${JSON.stringify(n)}`).slice(0,80)}`)}var P=`
local call, lock, record, token = redis.call, KEYS[1], KEYS[2], ARGV[1]
local id = token:sub(1, 23)

local function reply(outcome, left, fence, value)
  local owner, label = (value or ''):match('^[.?]?(t[%w_-]+):?[%d*]* (.*)$')
  return { outcome, left or -1, fence or '', '=' .. (owner and #owner == 23 and label or '') }
end

-- The last fence of the name, the entries behind it, and the mark of this token's.
local function read_record(known)
  local last, entries = (known or call('GET', record) or ''):match('^(%d*)(.*)$')
  local at = entries:find(id, 1, true)
  return last, entries, at and entries:sub(at - 1, at - 1)
end

-- Records a grant, and gives its fence: larger than the last, and at least the server's time in microseconds. announce
-- is told of it before, and can refuse it.
local function mint(last, entries, granted, record_ttl, announce)
  local time = call('TIME')
  local now = time[1] * 1000000 + time[2]
  local fence = math.max((tonumber(last) or 0) + 1, now)
  assert(fence < 9007199254740992, 'the last fence of this name is too large')
  local text = ('%.0f'):format(fence)
  if announce and not announce(text) then return end
  if entries:byte() == 43 then entries = '.' .. entries:sub(2) end
  call('SET', record, text .. '+' .. granted .. entries:sub(1, 168), 'PX', math.ceil((fence - now) / 1000) + record_ttl)\

  return text
end
`,It=`
held = redis.pcall('SET', KEYS[1], ARGV[1], 'NX', 'GET', 'PX', ARGV[2])
if type(held) == 'table' then
  held = redis.call('GET', KEYS[1])
  if not held then redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2]) end
end
`,Nt=`
local fence
if not held and ARGV[3] ~= '' then text = redis.pcall('GET', KEYS[2]) end
if type(text) == 'string' and text:byte(17) == 43 and not text:find(ARGV[1]:sub(1, 23), 1, true) then
  local time = redis.call('TIME')
  local now = time[1] * 1000000 + time[2]
  if now > tonumber(text:sub(1, 16)) then
    fence = now
    redis.call('SET', KEYS[2], ('%.0f'):format(now) .. '+' .. ARGV[1]:sub(1, 23) .. '.' .. text:sub(18, 184), 'PX', ARGV\
[3])
  end
end
`,Gt=`
local function grant(ttl, record_ttl)
  local left = ttl
  if held == token then left = call('PTTL', lock) end
  if held and held ~= token then call('SET', lock, token, 'PX', ttl) end
  if record_ttl == '' then return reply('granted', left) end
  if type(text) == 'table' then
    call('DEL', lock)
    return text
  end
  local last, entries, mark = read_record(not held and (text or ''))
  if not mark then return reply('granted', left, mint(last, entries, id, record_ttl)) end
  if held and mark == '+' then return reply('granted', left, last) end
  if not held then call('DEL', lock) end
  return reply('spent')
end
`,ue=`
local held, text
${It}
if not held and ARGV[3] == '' then return { 'granted', ARGV[2], '', '=' } end
${Nt}
if fence then return { 'granted', ARGV[2], ('%.0f'):format(fence), '=' } end
${P}${Gt}
if not held or held == token or held == '?' .. token then return grant(ARGV[2], ARGV[3]) end
return reply(held:find('^%??t[%w_-]+:') and 'relayed' or 'busy', ARGV[4] == '1' and call('PTTL', lock), '', held)`,Xe=`${P}\

local held, ttl = call('GET', lock), tonumber(ARGV[2])
if held == '?' .. token then
  call('SET', lock, token, 'KEEPTTL')
  held = token
end
if held == token then
  if ttl and type(redis.pcall('PEXPIRE', lock, ttl, 'GT')) == 'table' then
    local left = call('PTTL', lock)
    if left >= 0 and left < ttl then call('PEXPIRE', lock, ttl) end
  end
  return reply('held', ttl or call('PTTL', lock))
end
local _, _, mark = read_record()
return reply(mark == '!' and 'forced' or held and held ~= '.' .. token and 'busy' or 'gone', -1, '', held)`,wn=`${P}
local held = call('GET', lock)
if held ~= token and held ~= '?' .. token then return reply('gone') end
local last, entries = read_record()
if (tonumber(last) or 0) < tonumber(ARGV[4]) then
  call('SET', record, ARGV[4] .. entries, 'PX', math.max(call('PTTL', record), ARGV[3]))
end
call('SET', lock, token, 'PX', ARGV[2])
return reply('held', ARGV[2])`,fe=`${P}
local keep_for, record_ttl = ARGV[2], ARGV[3]
local held, kept = call('GET', lock), '.' .. token
if held == token or held == '?' .. token then
  if keep_for == '0' then call('DEL', lock) else call('SET', lock, kept, 'PX', keep_for) end
  held = kept
end
if held == kept then return reply('freed') end
local last, entries, mark = read_record()
if mark == '!' then return reply('forced') end
if mark or record_ttl == '' then return reply('gone') end
local first = entries:byte() == 43 and 24 or 0
local text = (last == '' and 0 or last) .. entries:sub(1, first) .. '.' .. id .. entries:sub(first + 1, first + 144)
call('SET', record, text, 'PX', math.max(call('PTTL', record), record_ttl))
return reply(#entries < 192 and 'unrecorded' or 'gone')`,bn=`
if redis.call('GET', KEYS[1]) == ARGV[1] then redis.pcall('SET', KEYS[#KEYS], ARGV[#ARGV], 'PX', ARGV[#ARGV - 1]) end
`,ze=`${P}
local ttl, record_ttl, expected = ARGV[2], ARGV[3], ARGV[4]
local held = call('GET', lock)
local last, entries = read_record()
if held == token then return reply('granted', call('PTTL', lock), last) end
if held ~= expected then return reply(held and 'busy' or 'gone', -1, '', held) end
local mark, old = held:match('^([.?]?)(t[%w_-]+)')
if old and #old == 23 then
  local at = entries:find(old, 1, true)
  if at then entries = entries:sub(1, at - 2) .. entries:sub(at + 23) end
  entries = (mark == '.' and '.' or '!') .. old .. entries:gsub('%+', '.', 1)
end
local fence = mint(last, entries, id, record_ttl)
call('SET', lock, token, 'PX', ttl)
return reply('granted', ttl, fence)`,Mt=`${P}
local held = call('GET', lock)
local function answer()
  if not held then return reply('free') end
  local left = call('PTTL', lock)
  if token == '1' then return { 'held', left, '', '=' .. held } end
  if held:byte() == 46 then return reply('kept', left) end
  local fence = held:match('^t(%d+):$')
  if fence then return reply('shared', left, fence) end
  id = held:gsub('^%?', ''):sub(1, 23)
  local last, _, mark = read_record()
  return reply('held', left, #id == 23 and mark == '+' and last, held)
end
local found = answer()
if KEYS[3] then found[5] = call('ZCOUNT', KEYS[3], '0', '1000000000000') end
return found`,$t=`
local page = redis.call('SCAN', ARGV[1], 'MATCH', ARGV[2], 'COUNT', '100', 'TYPE', 'string')
local answer = { '=' .. page[1] }
for i, key in ipairs(page[2]) do answer[i + 1] = '=' .. key end
return answer`;var Pe=`
local line, who, record_ttl = KEYS[3], ARGV[4], ARGV[3]
local seat, near = who .. ' ' .. token, who
local time = call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local last, entries, mark = read_record()

local function leave(...)
  if call('ZREM', line, ...) > 0 and redis.pcall('ZCOUNT', line, '0', '1000000000000') == 0 then call('DEL', line) end
end

-- Who stands at this place, if anybody does.
local function look(at)
  local member = call('ZRANGE', line, at, at)[1] or ''
  local listener, other = member:match('^(%S+) (.*)$')
  if not other then return end
  local lapses, other_id = tonumber(call('ZSCORE', line, listener) or 0), other:sub(1, 23)
  local dead = lapses <= now or entries:find(other_id, 1, true)
  return { member = member, token = other, id = other_id, listener = listener, lapses = lapses, dead = dead }
end

-- Tells that one of its grant; false if it cannot come. Who listens near, with whoever asks, hears it from the answer.
local function tell(waiter, fence)
  if waiter.listener == waiter.id or waiter.listener == near then return true end
  -- A message cannot be taken back. A server that refuses to write says so at the first write.
  call('ZREM', line, '')
  local heard = redis.pcall('PUBLISH', waiter.listener, waiter.id .. ' ' .. fence)
  return waiter.lapses % 1 > 0 or type(heard) == 'number' and heard > 0
end

-- Hands the lock to the first who can have it before this one's turn; answers who that is, its listener and its fence.
local function hand_on(turn)
  local at = 0
  while true do
    local waiter = look(at)
    if not waiter or waiter.member == turn then return end
    local fence = not waiter.dead and waiter.lapses % 1 ~= 0.5
      and mint(last, entries, waiter.id, record_ttl, function(minted) return tell(waiter, minted) end)
    if fence or waiter.dead then leave(waiter.member, waiter.id) else at = at + 1 end
    if fence then
      call('SET', lock, '?' .. waiter.token, 'PX', math.max(1, math.floor(waiter.lapses - now)))
      return waiter.token, waiter.listener, fence
    end
  end
end
`,_t=`
if place_ttl == '' then return reply('busy', left, '', held) end
local number = call('ZSCORE', line, seat)
if not number then
  if joined then return reply('spent') end
  local back = call('ZREVRANGEBYSCORE', line, '1000000000000', '0', 'WITHSCORES', 'LIMIT', '0', '1')
  call('ZREMRANGEBYSCORE', line, '1000000000001', ('%.0f'):format(now))
  number = (back[2] or 0) + 1
  call('ZADD', line, number, seat)
end
local before = call('ZRANK', line, seat)
local expects = who == id and before > 0 and not fair and 0.5 or ARGV[8]
local lapses = math.max(now + place_ttl, math.floor(call('ZSCORE', line, who) or 0))
call('ZADD', line, ('%.2f'):format(lapses + expects), who)
call('PEXPIRE', line, '60000')
local relayed = held:find('^[.?]') or held:find('^t[%w_-]+:')
if marks and before == 0 then redis.pcall('SET', marks, '1', 'NX', 'PX', '1500') end
local fence = last ~= '0' and last
local answer = before > 0 and reply('waiting', before, fence, held) or reply(relayed and 'next' or 'watch', left, fence,\
 held)
if held:byte() == 63 then answer[4] = '=' .. held end
answer[5] = tonumber(number)
return answer`,En=`
local held, text
local place_ttl, joined, fair = ARGV[5], ARGV[6] == '1', ARGV[7] == '1'
local takes = not joined and not fair
if takes then
  ${It}
  ${Nt}
  if fence then return fence end
else
  held = redis.call('GET', KEYS[1])
end
${P}${Gt}
if takes and not held or held == token or held == '?' .. token then return grant(ARGV[2], ARGV[3]) end
${Pe}
if mark then
  leave(seat, id)
  return reply('spent')
end
if not held then
  local other = hand_on(seat)
  if not other then
    leave(seat, id)
    call('SET', lock, token, 'PX', ARGV[2])
    return reply('granted', ARGV[2], mint(last, entries, id, record_ttl))
  end
  held = '?' .. other
  last = read_record()
end
local left, marks = call('PTTL', lock), KEYS[4]
${_t}`,Tn=`
local held = redis.call('GET', KEYS[1])
local frees = ARGV[2] == '0' and (held == ARGV[1] or held == '?' .. ARGV[1])
if frees and redis.call('PTTL', KEYS[3]) < 0 then
  return redis.call('DEL', KEYS[1])
end
${P}${Pe}
leave(seat, id)
if frees then
  local other, listener, fence = hand_on()
  if other then return { 'freed', -1, listener == who and fence or '', '=' .. (listener == who and other:sub(1, 23) or '\
') } end
end
local function release() ${fe}
end
return release()`;var Sn=`
local holders = KEYS[4]
local held = call('GET', lock)
local shares = held and held:match('^t(%d+):$')
local ends = tonumber(call('ZSCORE', holders, token))

local function ms(number) return ('%.0f'):format(number) end

-- A lock that is shared lives as long as the last who holds it.
local function keep()
  local last = math.ceil(call('ZREVRANGEBYSCORE', holders, '+inf', '-inf', 'WITHSCORES', 'LIMIT', '0', '1')[2] or now)
  if shares and last > now then call('PEXPIRE', lock, ms(last - now)) end
  call('PEXPIRE', holders, ms(math.max(0, last - now) + 20000))
end
`,xn=`${Sn}
near = nil
-- Mostly nobody waits.
if call('PTTL', line) < 0 then
  look = function() end
  leave = look
end

-- Whoever adds a token forgets the old ones: some callers never release, others are never let in.
local function forget() call('ZREMRANGEBYSCORE', holders, '0', ms(now - 20000)) end

local function inside() return call('ZCOUNT', holders, '(' .. ms(now), '+inf') end

local function limit_of(other)
  local limit = other:match('^t[%w_-]+:([%d*]+)')
  return limit == '*' and math.huge or tonumber(limit) or 0
end

-- Lets in those at the front of the line who share, before this one's turn, as far as their limits go. Up to 64: whoeve\
r of
-- them begins lets in more. True if nobody is left who has to come first.
local function admit(turn)
  local count, at = nil, 0
  for _ = 1, 64 do
    local waiter = look(at)
    if not waiter or waiter.member == turn then return true end
    count = count or inside()
    if waiter.dead or call('ZSCORE', holders, waiter.token) then leave(waiter.member, waiter.id)
    elseif count >= limit_of(waiter.token) then return
    elseif waiter.lapses % 1 ~= 0.5 and tell(waiter, shares) then
      call('ZADD', holders, ms(math.floor(waiter.lapses)) .. '.5', waiter.token)
      leave(waiter.member, waiter.id)
      count = count + 1
    else at = at + 1 end
  end
end
`,An=`${P}${Pe}${xn}
local ttl, place_ttl, joined, fair = ARGV[2], ARGV[5], ARGV[6] == '1', ARGV[7] == '1'

local function enter(alone)
  if not ends or ends % 1 > 0 then
    forget()
    ends = now + ttl
    call('ZADD', holders, ms(ends), token)
  end
  leave(seat, id)
  if alone and not look(0) then call('PEXPIRE', holders, ms(ttl + 20000))
  else
    admit()
    keep()
  end
  return reply('granted', ends - now, shares)
end

-- Whoever is there yet has lost the lock: it was deleted, or taken by force. A late copy must not bring them back; of
-- thousands it may, so that this takes a few milliseconds.
local function open(fence)
  local lost = call('ZREVRANGEBYSCORE', holders, '+inf', '(' .. ms(now), 'LIMIT', '0', '1000')
  for _, other in ipairs(lost) do call('ZADD', holders, ms(now - 1) .. '.25', other) end
  if #lost == 1000 then call('ZREMRANGEBYSCORE', holders, '(' .. ms(now), '+inf') end
  call('SET', lock, 't' .. fence .. ':', 'PX', ttl)
  shares, ends = fence, nil
  return enter(true)
end

if held == '?' .. token then return open(mark == '+' and last or mint(last, entries, id, record_ttl)) end
if shares and ends and ends > now then return enter() end
if ends or mark then
  leave(seat, id)
  return reply('spent')
end
if not held then
  local other = (joined or fair) and hand_on(seat)
  if not other then return open(mint(last, entries, id, record_ttl)) end
  held = '?' .. other
  last = read_record()
end
local left, marks, limit = call('PTTL', lock), KEYS[5], limit_of(token)
if shares then
  if admit(seat) and inside() < limit then return enter() end
  keep()
  -- There is room when fewer than that are left.
  local full = inside() >= limit and call('ZRANGE', holders, ms(-limit), ms(-limit), 'WITHSCORES')
  if full then left = math.floor(full[2] - now) end
end
${_t}`,vn=`${P}
local time = call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
${Sn}
local ttl, lives = tonumber(ARGV[2]), ends and ends > now
if not lives or not shares then return reply(held and (lives and 'forced' or 'busy') or 'gone') end
if ttl and ends < now + ttl then
  call('ZADD', holders, ms(now + ttl), token)
  keep()
end
return reply('held', ttl or math.floor(ends - now))`,Rn=`${P}${Pe}${xn}
local lives = ends and ends > now
local frees = held == '?' .. token or shares and lives
local lost = not frees and ends and (lives or ends % 1 == 0.25)
leave(seat, id)
if not frees then forget() end
call('ZADD', holders, lost and ms(now - 1) .. '.25' or ms(now), token)
if frees and shares and ARGV[2] ~= '0' then call('ZADD', holders, ms(now + ARGV[2]), '.' .. token) end
if frees and not (shares and inside() > 0) then
  if not hand_on() then call('DEL', lock) end
  call('PEXPIRE', holders, '20000')
else
  if frees then admit() end
  keep()
end
return reply(frees and 'freed' or ends and not lost and 'gone' or lost and held and 'forced' or 'unrecorded')`,Pn=`
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local found = redis.call('ZREVRANGEBYSCORE', KEYS[4], '+inf', ('(%.0f'):format(now), 'WITHSCORES', 'LIMIT', '0', '1000')\

local answer = {}
for i = 1, #found, 2 do answer[#answer + 1] = ('=%.0f %s'):format(math.floor(found[i + 1] - now), found[i]) end
return answer`;var _r=["granted","busy","relayed","spent"],Vt=["held","gone","forced","busy"],Ln=["freed","gone","forced","unrecorded"],
Ut=["held","shared","kept","free"],Vr=["granted","busy","gone"],Le=({lock:n,record:e})=>[n,e,ee+n,St+n],me=class{transport;clock;constructor(e,t){
this.transport=e,this.clock=t}run(e,t,r,o,s){let i=O(this.clock);return e(()=>this.transport.eval(t,o,s)).then(a=>te(a,r,
i))}takePlain({keys:e,token:t,settings:r},o){let{mono:s,wall:i}=O(this.clock);return o(()=>this.transport.set(e.lock,t,{
nx:!0,px:r.ttl})).then(a=>{if(a!==null){if(a!=="OK")throw N(a);return{outcome:"granted",left:r.ttl,fence:void 0,label:"",
mono:s,wall:i}}})}async acquire(e,t){return e.plain&&await this.takePlain(e,t)||this.take(e,e.settings.fence,e.askTime,t)}async take({
keys:e,token:t,settings:r},o,s,i){let a=[t,`${r.ttl}`,o?`${r.recordTtl}`:"",s?"1":""],l=await this.run(i,ue,_r,[e.lock,e.
record],a);if(l.outcome==="granted"&&o!==!!l.fence)throw N([l.outcome]);return l}extend({keys:e,token:t},r,o){return this.
run(o,Xe,Vt,[e.lock,e.record],[t,r?`${r}`:""])}join({keys:e,token:t,settings:r},o,s){let i=[t,`${r.ttl}`,`${r.recordTtl}`,
`${o}`];return this.run(s,wn,Vt,[e.lock,e.record],i)}extendShared({keys:e,token:t},r,o){return this.run(o,vn,Vt,Le(e),[t,
r?`${r}`:""])}async release(e,t){let{transport:r}=this,{keys:o,token:s,settings:i}=e,a=e.keepFor?.()??0;if(r.deleteIf&&!a&&
!e.leaves)try{if(await t(()=>r.deleteIf?.(o.lock,s))===1)return"freed"}catch{}let l=[s,`${a}`,i.fence?`${i.recordTtl}`:""];
return(await this.releaseBy(fe,e,[o.lock,o.record],l,t)).outcome}releaseBy(e,t,r,o,s){let i=t.leaves?.(),a=()=>this.run(
s,e,Ln,r,o);if(!i)return a();let{value:l,ttl:u}=i,c=[...r,be+t.keys.lock];return this.run(s,bn+e,Ln,c,[...o,`${u}`,l]).catch(
f=>{let{refused:p,passing:d}=R(f);if(!p||d)throw Ie(f,l);return a()})}query({keys:e},t){return this.find(e,t)}async find(e,t,r=!1){
let{lock:o,record:s}=e,i=O(this.clock),a=await t(()=>this.transport.eval(Mt,r?[o,s,ee+o]:[o,s],[""])),l;if(r){let[u]=Array.
isArray(a)&&a.length===5?a.slice(4):[];if(!/^\d+$/.test(`${u}`))throw N(a);l={...te(a.slice(0,4),Ut,i),waiting:Number(u)}}else
l=te(a,Ut,i);return l.outcome==="shared"&&(l.holders=Hr(await t(()=>this.transport.eval(Pn,Le(e),[""])))),l}async force(e,t){
return(await this.#e(e,t))?.outcome??"free"}async#e({keys:e,token:t,settings:r},o){let{lock:s,record:i}=e,a=await this.run(
o,Mt,Ut,[s,i],["1"]);if(a.outcome==="free")return;let l=[t,`${r.ttl}`,`${r.recordTtl}`,a.label];return this.run(o,ze,Vr,
[s,i],l)}async steal(e,t){let r=await this.#e(e,t)??await this.take(e,!0,!1,t),{outcome:o}=r,s=e.settings.fence?r.fence:
void 0;return{...r,outcome:o==="gone"?"busy":o,fence:s,left:o==="granted"?r.left:-1,inLine:!0,pause:0}}async*scan(e,t,r){
let o=`${e.replace(/[\\*?[\]^-]/g,"\\$&")}*`;for(let s of this.transport.nodes?.()??[this.transport]){let i="0";do{let a=await r(
()=>Ur(s,e,[i,o]));i=a.shift(),yield*a}while(i!=="0")}}};async function Ur(n,e,t){try{return On(await n.eval($t,[],t))}catch(r){
if(!on(r))throw r;return n.eval($t,[e],t).then(On,()=>{throw r})}}function On(n){let e=t=>typeof t=="string"&&t[0]==="=";
if(!Array.isArray(n)||!n.length||!n.every(e))throw N(n);return n.map(t=>t.slice(1))}function Hr(n){return(Array.isArray(
n)?n:[void 0]).map(t=>{let[,r,o]=/^=(\d+) (.+)$/s.exec(`${t}`)??[];if(!o)throw N(n);return[o,Number(r)]})}var jr={defineCommand:"ioredis",sendCommand:"node-redis",customCommand:"command",send:"command"};function Ze(n){let e=r=>typeof Object(
n)[r]=="function",t=Object.entries(jr).find(([r])=>e(r));if(t)throw new v(`This is a raw client: wrap it in the adapter \
from "holdfast/${t[1]}".`);if(!e("set")||!e("eval"))throw new v('This is no transport: use an adapter, from "holdfast/up\
stash" for example.');return n}var Je=class{channel;together;listening=!1;#e;#t;#n=new Map;#r=new Map;#s=new Map;#o;#a;constructor(e,t,r,o){this.#e=e,this.#t=
t,this.channel=r,this.together=o}get counted(){return this.listening&&this.together&&!this.#e.nodes}line(e){return this.#s.
get(e)}enter(e){this.#n.set(e.id,e);let t=this.#r.get(e.id);t&&this.#r.delete(e.id)&&e.hand(t)}stand(e,t,r){let o=this.#s.
get(e)??{places:[],asked:0,answers:[]};this.#s.set(e,o),o.asked=r.mono;let[s]=o.answers;o.answers=s&&s.fence<r.fence?[r,
s]:[r,...o.answers.slice(1)];let[i]=o.places;o.places.includes(t)||o.places.push(t),o.places.sort((l,u)=>l.number-u.number);
let[a]=o.places;a!==i&&a!==t&&a?.lead(r.mono),this.#a?.cancel(),this.#o||this.#i()}leave(e,t){this.#n.delete(t.id);let r=this.#s.
get(e),o=r?.places.indexOf(t)??-1;if(!r||o<0)return;r.places.splice(o,1);let[s]=r.places;s?o===0&&s.lead(this.#t.monotonic()):
this.#s.delete(e),!this.#s.size&&(this.together&&this.listening?this.#a=this.#t.timer(3e4,()=>this.close()):this.close())}tell(e,t){
let r=this.#n.get(e);r?r.hand(t):this.#r.set(e,t);let[o]=this.#r.keys();this.#r.size>100&&this.#r.delete(o)}close(){this.#a?.
cancel(),this.#o?.(),this.#o=void 0,this.listening=!1}#i(){let e,t=()=>e?.();this.#o=t;let r=o=>{let[,s,i]=/^(t[\w-]{22}) ([1-9]\d*)$/.
exec(o)??[];s&&this.tell(s,Number(i))};this.#e.wakeups?.listen(this.channel,r).then(o=>{if(e=o,this.#o!==t)return o();this.
listening=!0;for(let{places:s}of this.#s.values())s[0]?.askNow()},()=>{})}};var et=class{#e;#t;#n;last=0;constructor(e,t){this.#e=e,this.#t=t}after(e,t){this.#n??=e;let r=t-this.#e,o=this.#n>e?r/(this.#n-
e):Math.max(50,r);return this.last=e?Math.min(5e3,.7*e*o):Math.min(o/4,this.#t()),this.last}};var ne=1e3,Ht=2*ne+1e3,tt=class{token;id;who;listener;number=0;#e;#t;asked=!1;stood=!1;last;next=!1;handed;#n=ne;#r=0;#s=0;#o=1/0;#a=0;constructor(e,t){
this.#e=e,this.token=e.token,this.id=e.token.slice(0,23),this.listener=t,this.who=t?.channel??this.id,t?.enter(this)}nextTtl(){
return this.listener?Ht:(this.#n=Math.ceil(Math.min(5e3,Math.max(ne,2*(this.#t?.last??0)))),2*this.#n+1e3)}placed(e,t,r,o){
this.stood=!0,this.#e.longestPause=ne,this.next=e!=="waiting",this.#s=r;let s=e==="watch"||!this.listener?.listening,{began:i}=this.#e;
this.#t??=new et(i,()=>this.#e.pause());let a=s?this.#t.after(this.next?0:t,o):ne,l=this.next&&!this.listener&&!this.#e.
settings.fair?1/0:this.#n;this.#r=o+Math.min(a,l),this.#o=this.next&&t>=0?o+t+1:1/0}keep(e){this.#a=e+this.#n}isKept(e){
let{fair:t,limit:r}=this.#e.settings;return this.next&&!this.listener&&!t&&r===1&&e<this.#a}asksAt(e){if(!this.stood||this.
handed)return 0;let t=this.listener?.line(e);return!t||!this.listener?.listening?Math.min(this.#r,this.#o):t.places[0]!==
this?1/0:Math.min(Math.min(t.asked,this.#s)+ne,this.#r,this.#o)}lead(e){this.#s=e,this.#r=e+ne,this.#e.wake()}askNow(){this.#r=
0,this.#e.wake()}hand(e){this.handed=e,this.#e.wake()}};var Fr=1e3,Kr=["granted","spent","busy","next","watch","waiting"],nt=class{transport;#e;#t;#n;#r=new Map;#s=!0;#o;#a=0;#i="";constructor(e,t){
this.transport=e.transport,this.#e=e,this.#t=e.clock,this.#n=t}get relays(){return this.#s&&!!this.transport.wakeups}#l(){
let{transport:e}=this;if(this.#o)return this.#o;this.#i||=`holdfast:${btoa(String.fromCharCode(...this.#t.randomBytes(15)))}`;
let{sharesProcess:t}=e,r=t?this.#i:`${this.#i}.${++this.#a}`,o=new Je(e,this.#n,r,!!t);return t&&(this.#o=o),o}acquire(e,t){
let r=this.#m(e);if(r)return this.#g(e,r,t);let{fair:o,limit:s,steal:i}=e.settings;if(i)return this.#e.steal(e,t);let a=this.
relays&&o!==!1;if(!o&&(!a||!e.waits))return this.#h(e,t);let l=a?this.#l():void 0;return!o&&e.plain&&s===1?this.#c(e,l,t):
this.#d(e,l,t)}#c(e,t,r){return this.#e.takePlain(e,r).then(o=>o??this.#d(e,t,r))}#d(e,t,r){return this.#f(e,t?.together?
void 0:this.#u(e,t),r)}async#g(e,t,r){return this.#w(e,t)??this.#p(e,t)??await(t.isKept(this.#t.monotonic())?this.#k(e,t,
r):this.#f(e,t,r))}#m(e){let t=this.#r.size?this.#r.get(e):void 0;if(t?.token===e.token)return t;this.leave(e)}#u(e,t){let r=new tt(
e,t);return this.#r.set(e,r),r}async#h(e,t){let r=e.settings.limit>1,o=await(r?this.#f(e,void 0,t,!1):this.#e.acquire(e,
t)),s=this.#t.monotonic();return(r?o.outcome==="busy":o.outcome==="relayed")&&e.waits&&this.#s&&s-e.began>=Fr&&this.#u(e,
void 0),o}#p({keys:e},t){let r=t.asksAt(e.lock)-this.#t.monotonic();return r>0&&t.listener?.listening?{...t.last,pause:r}:
void 0}async#k(e,t,r){let o=await this.#e.take(e,!0,!0,r),{outcome:s,left:i,mono:a}=o;if(s==="granted")return this.#y(e,
o,!0);if(s==="spent")return this.leave(e),o;let l=this.#t.monotonic();return t.placed(s==="relayed"?"next":"watch",i,a,l),
{...o,pause:t.asksAt(e.keys.lock)-l}}#y(e,t,r){return e.settings.fence||(t.fence=void 0),t.inLine=r,this.leave(e),t}async#f(e,t,r,o=e.
waits){let{keys:s,settings:i,token:a}=e,l=i.limit>1,{lock:u,record:c}=s,f=t?t.listener:this.#o,p=t?.handed,d=t?t.nextTtl():
Ht,m=[a,`${i.ttl}`,`${i.recordTtl}`,t?.who??f?.channel??a.slice(0,23),o?`${d}`:"",t?.stood?"1":"",i.fair?"1":"",f?.counted?
"0":"0.25"],h=l?Le(s):[u,c,ee+u];t?.next&&h.push(Tt+u);let y;t&&(t.asked||=o);try{y=await this.#e.run(r,l?An:En,Kr,h,m)}catch(z){
if(!i.fair&&!l&&Ne(z)){this.leave(e);let pe=await this.#e.acquire(e,r);return this.#s=!1,pe}throw!t&&o&&(this.#u(e,f).asked=
!0),z}let{outcome:g,left:k}=y;if(g==="granted"){if(!y.fence)throw N([g]);return this.#y(e,y,t?.stood)}if(g==="spent"&&this.
leave(e),g==="busy"||g==="spent")return y;let w=this.#t.monotonic(),{label:b,fence:E=0,mono:T,wall:A,number:L=0}=this.#b(
y),x=t??this.#u(e,f);return x.asked=!0,x.number=L,x.handed===p&&(x.handed=void 0),x.last={outcome:"busy",left:-1,fence:void 0,
label:b,mono:T,wall:A},f?.stand(u,x,{fence:E,left:d,mono:T,wall:A}),x.placed(g,k,T,w),x.keep(T),{...x.last,pause:x.asksAt(
u)-w}}#b(e){let[,t,r=""]=/^\?(t[\w-]{22}):?[\d*]* ?(.*)$/s.exec(e.label)??[];return t?(e.fence&&this.#o?.tell(t,e.fence),
{...e,label:r}):e}#w(e,t){let{handed:r,listener:o}=t,{ttl:s,fence:i,renew:a,limit:l}=e.settings,u=r&&o?.line(e.keys.lock)?.
answers.find(d=>d.fence<r);if(!a||!u||l>1)return;let c=Math.min(u.left,s);if(W(c)-$e(this.#t,u)<c/4)return;this.leave(e);
let{mono:f,wall:p}=u;return{outcome:"granted",left:c,fence:i?r:void 0,label:"",mono:f,wall:p,inLine:!0}}leave(e){let t=this.#r.
size?this.#r.get(e):void 0;if(t)return this.#r.delete(e),t.listener?.leave(e.keys.lock,t),t.asked?t.who:void 0}extend(e,t,r){
return ve(e.token)>1?this.#e.extendShared(e,t,r):this.#e.extend(e,t,r)}join(e,t,r){return this.#e.join(e,t,r)}release(e,t){
let{keys:r,token:o,settings:s,who:i}=e,a=i||e.inLine||s.fair||o[23]===":",l=ve(o)>1;if(!l&&(!this.#s||!a))return this.#e.
release(e,t);let{lock:u,record:c}=r,f=[o,`${e.keepFor?.()??0}`,`${s.recordTtl}`,i??this.#o?.channel??""],p=l?Le(r):[u,c,
ee+u];return this.#e.releaseBy(l?Rn:Tn,e,p,f,t).then(async({outcome:d,fence:m,label:h})=>{if(m){this.#o?.tell(h,m);for(let y=0;y<
8;y++)await void 0}return d==="unrecorded"&&!s.fence&&!l?"gone":d},d=>{if(l||!Ne(d))throw d;return this.#s=!1,this.#e.release(
e,t)})}async query(e,t){try{if(this.#s)return await this.#e.find(e.keys,t,!0)}catch(r){if(!Ne(r))throw r;this.#s=!1}return this.#e.
query(e,t)}force(e,t){return this.#e.force(e,t)}scan(e,t,r){return this.#e.scan(e,t,r)}close(){this.#o?.close()}};function qr(n,e){let t=xe(e,["prefix","clock","onEvent"]),{clock:r=tn,onEvent:o}=t,s=cn(r),i={tokens:new Ke(r),clock:r,background:s,
emit:o&&Br(o),waits:new ce,holds:new ce,cleanUps:new ce,closing:void 0},a=Wr(n)?n.open(i):new nt(new me(Ze(n),r),s);return Cn(
Object.assign(i,{store:a}),t)}function Wr(n){return!!Object(n).majority}function Br(n){return async e=>{try{await n(e)}catch{}}}
function Cn(n,e){let{prefix:t="lock:"}=e,{store:r}=n,o=De(e,!0),s=De(e,!1);function i(d,m,h){if(n.closing)throw Y();let g=d===
void 0?m?o:s:De({...e,...xe(d,h)},m);return r.check?.(g),g}let a=d=>ln(t,d),l=d=>d.run().catch(m=>{throw pn(m,n,d)});function u(d,m,h){
let y=Array.isArray(d)?c(d,m):a(d);if(Array.isArray(y))return kn(n,y,m,h,l);let g=new Q(n,y,m,h);return l(g).then(k=>k&&
de(n,g,k))}function c(d,{limit:m}){let h=[...new Set(d)].map(a),[y]=h;if(y||S("The names",d,"at least one"),h.length===1)
return y;if(m>1)throw new v('limit and mode: "shared" are for one name: several are held alone.');if(!r.join)throw new v(
"Several names cannot be held as one over a quorum. Use one server.");return h}async function f(d,m,h,y){typeof h!="func\
tion"&&S("callback",h,"a function"),y!==void 0&&S("What follows the callback",y,"nothing: request(name, options, callbac\
k)");let g=i(m,!0,["ifAvailable"]),k=await u(d,g,g.ifAvailable);if(!k)return h(null);let w;try{w=await h(Re(k))}catch(E){
throw await k.conclude(),E}let b=await k.conclude();if(b)throw X(k.keys.name,b,w);return w}let p={[Ae]:()=>({shared:n,settingsFor:i,
keysFor:a}),request:(d,m,h)=>typeof m=="function"?f(d,void 0,m,h):f(d,m,h),async acquire(d,m){return We(await u(d,i(m,!1),
!1))},async tryAcquire(d,m){let h=await u(d,i(m,!1),!0);return h?We(h):null},query:async d=>Ct(n,i(void 0,!1),a(d)),async*list(){
yield*yn(n,i(void 0,!1),t)},restore(d,m){xe(m);let{name:h,token:y,fence:g,ttl:k,minHold:w,fair:b}=Object(d),E=typeof k==
"number"?`${k}ms`:k??m?.ttl,T=G("maxHold",m?.maxHold??e.maxHold??9e5,0,1/0),A=i({...m,ttl:E,maxHold:Math.max(T,E===void 0?
0:Se(E)),minHold:w??m?.minHold,fair:b||m?.fair},!1),L=a(h);return fn(y)||S("token",void 0,"the token of a lease (not sho\
wn here)"),g!==void 0&&!(Number.isSafeInteger(g)&&g>0)&&S("fence",g,"a positive integer"),We(new j(n,L,A,{token:y,fence:g,
inLine:!!b},n.clock.monotonic()))},forceRelease:async d=>gn(n,i(void 0,!1),a(d)),wrap(d,m){typeof d!="function"&&S("What\
 wrap is to call",d,"a function, before the options");let{name:h,...y}=Object(m);if(i(y,!0),typeof h!="function")for(let g of Array.
isArray(h)?h:[h])a(g);return async function(...g){return f(typeof h=="function"?h(...g):h,y,()=>d.apply(this,g))}},withOptions:d=>Cn(
n,{...e,...xe(d)}),async close(d){let m=G("grace",d?.grace??0,0,1/0);return n.closing??=un(n,m,s.commandTimeout),n.closing},
[Symbol.asyncDispose]:()=>p.close()};return p}function In(n,e){return Object.assign(new Error(n),{definitive:!0,hint:e})}function jt(){return In("the client is not co\
nnected","Call its connect(), or use another client if this one was closed")}function Dt(n){let{message:e}=Object(n);return/the client is closed/i.
test(e)?jt():/in subscriber mode|SUBSCRIBE .* allowed in this context/.test(e)?In("the client is subscribed to messages",
"Subscribe with a client of its own"):n}var Nn=new Map;async function Yr(n){let e=await globalThis.crypto?.subtle?.digest("SHA-1",new TextEncoder().encode(n)),t=e?
Array.from(new Uint8Array(e),r=>r.toString(16).padStart(2,"0")).join(""):"";return Nn.set(n,t),t}function Gn(n){return{set:(e,t,{
px:r})=>n(["SET",e,t,"NX","PX",String(r)],e).catch(o=>{throw Dt(o)}),async eval(e,t,r){let o=[String(t.length),...t,...r],
s=Nn.get(e)??await Yr(e);if(s)try{return await n(["EVALSHA",s,...o],t[0])}catch(i){if(!/^NOSCRIPT/.test(i?.message??""))
throw Dt(i)}return n(["EVAL",e,...o],t[0])}}}var Qr="return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', \
KEYS[1]) or 0";function Mn(n){return{...n,deleteIf:async(e,t)=>Number(await n.eval(Qr,[e],[t]))}}function Vn(n){let e=new Map,t,r,o,s=0,i;async function a(){r=void 0;function d(h){if(t!==m)return;i=h??i,c();for(let g of e.
values())g.confirmation.settled&&(g.confirmation=_n());if(!e.size)return;let y=Math.min(50*2**s++,2e3)*(1-Math.random()/
2);r=rt(setTimeout(a,y))}let m={subscriber:void 0,open:!1,ended:d};t=m;try{if(m.subscriber=n({message:u,ended:d}),await Ft(
m.subscriber.opened),m.open=t===m,m.open)for(let h of e.keys())l(m,h)}catch(h){d(h)}}async function l(d,m){let h=e.get(m);
try{if(await Ft(d.subscriber.subscribe(m)),d!==t)return;s=0,i=void 0,h.confirmation.settle()}catch(y){if(d!==t)return;/^[A-Z]+ /.
test($n(y)??"")?h.confirmation.settle(y):d.ended(y)}}function u(d,m){let{listeners:h}=e.get(d)??{};for(let y of[...h??[]])
h?.has(y)&&y(m)}function c(){clearTimeout(o),clearTimeout(r),r=void 0;let{subscriber:d}=t??{};t=void 0,d?.close()}function f(d,m){
e.get(d)===m&&(e.delete(d),t?.open&&t.subscriber.unsubscribe(d).catch(()=>{}),!e.size&&(t?.open?o=rt(setTimeout(c,1e3)):
c()))}function p(d){clearTimeout(o);let m={listeners:new Set,confirmation:_n()};return e.set(d,m),t?.open?l(t,d):!t&&!r&&
(s=0,i=void 0,a()),m}return{async listen(d,m){let h=e.get(d)??p(d),y=k=>m(k);h.listeners.add(y);let g=()=>{h.listeners.delete(
y)&&!h.listeners.size&&f(d,h)};try{await Ft(h.confirmation.promise)}catch(k){throw g(),new Error(`no subscription: ${[k,
i].map($n).filter(Boolean).join(", ")}`,{cause:i??k})}return g}}}var $n=n=>n?.message;function _n(){let n=()=>{},e=new Promise(
(r,o)=>{n=s=>s===void 0?r():o(s)});e.catch(()=>{});let t={settled:!1,promise:e,settle(r){t.settled=!0,n(r)}};return t}function Ft(n){
let e,t=new Promise((r,o)=>{let s=()=>o(new Error("no answer within 5000 ms"));e=rt(setTimeout(()=>{e=rt(setTimeout(s))},
5e3))});return Promise.race([n,t]).finally(()=>clearTimeout(e))}function rt(n){return n.unref?.(),n}function Wi(n,e={}){let{wakeups:t=!0}=e;if(typeof n?.call!="function")throw new TypeError("ioredis() takes an ioredis Re\
dis or Cluster.");if(n.options?.keyPrefix)throw new TypeError("ioredis(): the client has a keyPrefix. Use a client witho\
ut, and createLocks' option prefix.");let r={...Mn(Un(n)),sharesProcess:!0};return"nodes"in n&&(r.nodes=()=>n.nodes("mas\
ter").map(Un)),t&&n.duplicate&&(r.wakeups=Vn(o=>eo(n,o))),r}var Xr={SET:"set",EVAL:"eval",EVALSHA:"evalsha"};function Un(n){
let e=zr(n);return Gn(t=>{if(n.status==="end")return Promise.reject(jt());t[0]=Xr[t[0]],e();let r=t;return"nodes"in n&&n.
options?.enableAutoPipelining?Zr(n,r):n.call(...r)})}function zr(n){let e=0,t,r=()=>{e=0,t?.uncork(),t=void 0};return()=>{
++e===1?queueMicrotask(r):e===2&&(t=n.stream,t?.cork())}}async function Zr(n,e){let t=n.pipeline();t.call(...e);let r=await t.
exec(),[o,s]=r?.[0]??[new Error("the cluster did not answer")];if(o)throw o;return s}var Jr={lazyConnect:!0,retryStrategy:null,
reconnectOnError:null,autoResubscribe:!1,enableOfflineQueue:!0,enableReadyCheck:!1,enableAutoPipelining:!1,commandTimeout:void 0,
socketTimeout:void 0,readOnly:!1,keyPrefix:"",himportFieldsets:void 0};function eo(n,{message:e,ended:t}){let r="nodes"in
n?n.nodes("master"):[n],o=r[Math.floor(Math.random()*r.length)];if(!o)throw new Error("the cluster has no node yet");let s=o.
duplicate(Jr),i=()=>s.stream?.unref?.();s.on("connect",i),s.on("message",e),s.on("error",t),s.on("end",()=>t());let a=s.
connect();return setTimeout(i),{opened:a,subscribe:l=>s.subscribe(l),unsubscribe:l=>s.unsubscribe(l),close:()=>s.disconnect()}}var to=/^http:\/\/(localhost|127\.[\d.]+|\[::1\])([:/]|$)/;function no(n){let{url:e,token:t,allowHttp:r,timeout:o=1}=Object(
n),s=(l,u)=>{if(!l)throw new TypeError(`upstash(): ${u}.`)};s(n,"pass { url, token }, or a client of @upstash/redis"),s(
/^https?:\/\/[^\s@]+$/.test(e),"url is no https address; it is UPSTASH_REDIS_REST_URL, or Vercel's KV_REST_API_URL");let i=/^https/.
test(e)||r||to.test(e);s(i,"http: shows the token to the network; use https:, or allowHttp");let a=typeof t=="string"&&/^[!#-&(-~]+$/.
test(t);s(a,"token is empty, or has quotes or spaces; it is UPSTASH_REDIS_REST_TOKEN, or Vercel's KV_REST_API_TOKEN"),s(
o>=1,"timeout is not in milliseconds, from 1 up")}function Hn(n){no(n);let{url:e,token:t,timeout:r=5e3}=n;return async o=>{
let s=n.fetch??fetch,i=new AbortController,a=setTimeout(()=>i.abort(),Math.min(r,2**31-1));try{let l=await s(e,{method:"\
POST",headers:{authorization:`Bearer ${t}`,"content-type":"application/json"},body:JSON.stringify(o),redirect:"manual",signal:i.
signal,..."cache"in Request.prototype&&{cache:"no-store"}});return ro(l.status,await l.text())}catch(l){throw i.signal.aborted?
new Error(`no answer within ${r} ms`):l}finally{clearTimeout(a)}}}function ro(n,e){let t={};try{t=Object(JSON.parse(e))}catch{}
let{result:r,error:o}=t;if(n===200&&r!==void 0)return r;let s=n===400&&o?`${o}`:`HTTP ${n}: ${o??"no answer of Upstash's"}`;
throw Object.assign(new Error(s),{definitive:!!o&&n>400&&n<500})}var oo="#!lua flags=allow-key-locking",so=/shebang|unexpected symbol near '#'/i,io=[["UPSTASH_REDIS_REST_URL","KV_REST_A\
PI_URL"],["UPSTASH_REDIS_REST_TOKEN","KV_REST_API_TOKEN"]],ao=["sendCommand","customCommand","send"],lo=Object.assign(n=>{
let e=n;if(typeof e?.eval=="function"&&typeof e.set=="function"){if(ao.some(t=>t in e))throw new TypeError("upstash(): t\
his is no client of @upstash/redis.");return jn(e)}return co(n)},{fromEnv:n=>{if(!n)throw new TypeError("upstash.fromEnv\
(): pass a Worker's env, or the environment of Node's process.");let e=n,[t,r]=io.map(([o,s])=>{let i=e[o]||e[s];if(!i)throw new TypeError(
`upstash.fromEnv(): neither ${o} nor ${s} is in the environment.`);return i});return lo({url:t,token:r})}});function co(n){
let e=Hn(n),t=!0;return{...n.subscribe&&{wakeups:n.subscribe(n)},...jn({set:(r,o,{px:s})=>e(["SET",r,o,"NX","PX",String(
s)]),eval:(r,o,s)=>e(["EVAL",r,String(o.length),...o,...s])}),async deleteIf(r,o){if(!t)return 0;try{return await e(["DE\
LEX",r,"IFEQ",o])}catch(s){throw/unknown command|not available/i.test(s.message)&&(t=!1),s}}}}function jn(n){let e=!0;return{
set:(t,r,o)=>n.set(t,r,o),async eval(t,r,o){if(e&&r.length)try{return await n.eval(oo+t,r,o)}catch(s){if(!so.test(s.message))
throw s;e=!1}return n.eval(t,r,o)}}}function D({parts:n,majority:e},t){let r=t.flatMap(({failure:i},a)=>i?[{...i,position:a}]:[]),o=r.filter(({passing:i})=>!i),
s=r.map(({text:i,position:a})=>`[${a}] ${i}`).join("; ");return{outage:{text:`${r.length} of ${n.length} stores failed: ${s}`,
hint:(o[0]??r[0])?.hint??"",refused:!1,passing:o.length<=n.length-e,errors:r.map(({text:i,position:a})=>Object.assign(new Error(
i),{position:a})),givesBack:!0,steering:r.find(({steering:i})=>i)?.steering}}}function F(n,e){return n.map(({left:r})=>r).
sort((r,o)=>o-r||0)[e-1]??0}function he(n){let e=new Map;for(let o of n)e.set(o,(e.get(o)??0)+1);let[[t,r]=[void 0,0]]=[
...e].sort(([,o],[,s])=>s-o);return{value:t,count:r}}async function re(n){try{return{answer:await n()}}catch(e){return{failure:R(e)}}}var uo=10;function oe(n,e,t=1/0){let r=n.
monotonic()+t-Math.min(uo,t/10),o,s,i=!1;return{async decide(a,l){try{return await new Promise((u,c)=>{if(s=()=>c(new Error(
"given up")),i)return s();let f=a.map(()=>({})),p=a.length,d=()=>{try{let y=l(f,p);if(y==null)return;u(y)}catch(y){c(y)}
p=0},m=Math.max(0,Math.min(e,r-n.monotonic()));o=bt(n,m,()=>{let y=R(`no answer within ${Math.round(m)} ms`);for(let[g,k]of f.
entries())!k.answer&&!k.failure&&(f[g]={failure:y});p=0,d()});let h=y=>g=>{p&&(f[y]=g,p--,d())};a.forEach((y,g)=>{y.then(
h(g))})})}finally{o?.cancel(),s=void 0}},end(){i=!0,s?.()}}}async function K(n,e,t,r,o){let s;try{return await t(async i=>{
s=oe(n.clock,n.limitOf(e),i);let a=n.parts.map((l,u)=>re(()=>r(l,u)));return s.decide(a,(l,u)=>{let c=o(l,u);if(!c&&!u)throw D(
n,l);return c&&{verdict:c,votes:a,seen:l}})})}finally{s?.end()}}var Dn=`
local function acquire() ${ue}
end
local answer = acquire()
local info = answer[1] == 'granted' and ARGV[5] == '1' and redis.pcall('INFO', 'server')
if type(info) == 'string' then
  local function after(what)
    local _, at = info:find(what, 1, true)
    return at and info:match('^%-?%w+', at + 1) or ''
  end
  answer[4] = '=' .. after('run_id:') .. ' ' .. after('uptime_in_seconds:')
end
return answer`,Fn=`
local function extend() ${Xe}
end
local answer = extend()
if answer[1] == 'gone' then
  local time = redis.call('TIME')
  answer[3] = ('%.0f'):format(time[1] * 1000000 + time[2])
end
return answer`,Kt=`${P}
local ttl, record_ttl, agreed, last_time = ARGV[2], ARGV[3], tonumber(ARGV[4]), tonumber(ARGV[5])
local held, time = call('GET', lock), call('TIME')
local now = time[1] * 1000000 + time[2]
local last, entries, mark
if record_ttl ~= '' then last, entries, mark = read_record() end
if not held and ttl ~= '' and mark ~= ',' and mark ~= '!' and now <= last_time then
  call('SET', lock, token, 'PX', ttl)
  held = token
end
if held ~= token then return reply('gone') end
if record_ttl ~= '' then
  local counter = tonumber(last) or 0
  if mark ~= '+' or counter < agreed then
    local fence = math.max(agreed, counter)
    local at = mark and entries:find(id, 1, true)
    if at then entries = entries:sub(1, at - 2) .. entries:sub(at + 23) end
    last = ('%.0f'):format(fence)
    local text = last .. '+' .. id .. entries:gsub('%+', '.'):sub(1, 168)
    call('SET', record, text, 'PX', math.max(0, math.ceil((fence - now) / 1000)) + record_ttl)
  end
end
return reply('held', call('PTTL', lock), last)`,Kn=`
local function release() ${fe}
end
local answer = release()
if ARGV[3] ~= '' and answer[1] then
  local text = redis.call('GET', KEYS[2]) or ''
  local at = text:find(ARGV[1]:sub(1, 23), 1, true)
  local mark = at and text:sub(at - 1, at - 1)
  if mark == '+' or mark == '.' then
    redis.pcall('SET', KEYS[2], text:sub(1, at - 2) .. ',' .. text:sub(at), 'KEEPTTL')
  end
end
return answer`,qn=`${P}
local held = call('GET', lock)
if not held then return reply('free') end
id = held:sub(1, 23)
local last, _, mark = read_record()
return { 'held', call('PTTL', lock), #id == 23 and mark == '+' and last or '', '=' .. held }`;var fo=1e3;function qt(n){if(n.size<=fo)return;let[e]=n.keys();n.delete(e)}var mo=n=>n(1/0),Wt=({fence:n,recordTtl:e})=>n?
`${e}`:"",ot=class{transport;clock;#e;#t;#n=new Set;#r=new Set;#s=new Map;#o=new Map;#a;#i=0;#l=-1/0;constructor(e,t){this.
transport=e,this.clock=t.clock,this.#e=t,this.#t=new me(e,t.clock)}#c(e,t,{keys:r},...o){return this.#t.run(mo,e,t,[r.lock,
r.record],o.map(String))}#d(e,t){let[r,o]=e.split(" ");if(!r||!o)return;let s=this.#e.clock.monotonic(),i=(this.transport.
nodes?.()??[]).length>1;this.#a!==void 0&&this.#a!==r&&!i&&(this.#l=this.#i),this.#a=r,this.#i=s;let a=Math.max(0,Math.min(
(Number(o)-1)*1e3,s-this.#l));return a>=t?void 0:{text:`it has been running for ${Math.round(a/1e3)} s, and may have for\
gotten a lock`,hint:`It counts after ${t} ms, the maxTtl`,refused:!1,passing:!0}}async vote(e,t,r){let{token:o,settings:s}=e,
i={spent:!1};this.#o.set(o,i),qt(this.#o);try{let a=await this.#c(Dn,["granted","busy","relayed","spent"],e,o,s.ttl,Wt(s),
t?1:"",r?1:"");if(a.outcome==="relayed")return{answer:{...a,outcome:"busy"}};if(a.outcome!=="granted")return{answer:a};if(i.
spent&&!this.#e.closing&&$(this.#e,e,[this]),s.fence!==!!a.fence)throw N([a.outcome]);let l=this.#d(a.label,r);return l?
{answer:a,failure:l}:{answer:a}}catch(a){return{failure:R(a)}}finally{this.#o.get(o)===i&&this.#o.delete(o)}}extend(e,t){
return this.#c(Fn,["held","gone","forced","busy"],e,e.token,t??"")}raise(e,t){let{token:r,settings:o}=e;return this.#c(Kt,
["held","gone"],e,r,"",o.recordTtl,t,"")}async repair(e,t,r,o){let{token:s,settings:i,fence:a=0}=e,{background:l,cleanUps:u,
closing:c}=this.#e;if(this.#n.has(s)||c||!e.usable?.())return;let f=oe(l,o),p=re(()=>this.#c(Kt,["held","gone"],e,s,t,Wt(
i),a,r)),d=f.decide([p],(h,y)=>y?void 0:h).catch(()=>{}),m={until:l.monotonic()+o,done:d,over:()=>d,end:f.end};this.#s.set(
s,m),u.add(m,l.monotonic()),await d,u.delete(m),this.#s.get(s)===m&&this.#s.delete(s)}spend(e){let t=this.#o.get(e);t&&(t.
spent=!0)}async giveBack(e){let{token:t,settings:r}=e;this.spend(t),this.#n.add(t),qt(this.#n);let o=this.#s.get(t);if(o){
let{background:l}=this.#e,u=Math.max(1,o.until-l.monotonic());await I(l,u,()=>o.done).catch(()=>this.#s.delete(t))}let s=e.
keepFor?.()??0,i=["freed","gone","forced","unrecorded"],a=await this.#c(Kn,i,e,t,s,Wt(r));return a.outcome==="freed"&&this.#r.
add(t),qt(this.#r),this.#r.has(t)&&a.outcome!=="forced"?{...a,outcome:"freed"}:a}async release(e,t){return(await t(()=>this.
giveBack(e))).outcome}query(e){return this.#c(qn,["held","free"],e,"")}take(e,t){let{token:r,settings:o}=e;return this.#c(
ze,["granted","busy","gone"],e,r,o.ttl,o.recordTtl,t)}scan(e,t,r){return this.#t.scan(e,t,r)}};var ho=64,Bt=new WeakMap;function Wn(n,e){let t=Bt.get(n)??new Set;for(let r of t)r.until<e&&t.delete(r);return t.size>=
ho}function st({limitOf:n,shared:e},t,r,o,s){let{background:i,cleanUps:a}=e,{waitUntil:l,ttl:u,commandTimeout:c}=t.settings,
f=n(t.settings),p,d=!0,m=()=>$(e,t,[r]);function h(T){return p=oe(i,T),p.decide([o],([A],L)=>L?void 0:A)}async function y(){
try{let T=await h(f);if(d=!1,!s(T))return!1;if(!T.answer&&Wn(r,i.monotonic())&&(T=await h(u)),T.answer)return s(T)&&await m(),
!0;r.spend(t.token),Wn(r,i.monotonic())||await g()}catch{}return!0}async function g(){let T={until:i.monotonic()+u+c},A=Bt.
get(r)??new Set;Bt.set(r,A.add(T)),await m(),A.delete(T)}function k(){p.end(),d&&r.giveBack(t).catch(()=>{})}let w=i.monotonic(),
b=y(),E={until:w+f+u,over:()=>b,end:k};return a.add(E,w),b.then(()=>a.delete(E)),Et(l,b),b}var Bn=({answer:n,failure:e})=>n?n.outcome==="granted":!e?.refused;function it({electorate:n,askTime:e,asked:t},r,o){let{
parts:s,majority:i}=n;if(r.filter(({failure:d})=>d).length>s.length-i)return D(n,r);let a=r.flatMap(({answer:d})=>d?.outcome===
"busy"?[d]:[]),l=r.filter(({answer:d,failure:m})=>!d&&!m).length,u=Math.max(1,i-o-l),c=e?F(a,a.length-u+1):-1,f=he(a.map(
d=>d.label)).value??"";return{outcome:a.length?"busy":"spent",left:c,fence:void 0,label:f,...t}}async function at(n,e,t){
let{electorate:r,claim:o,round:s,ballots:i}=n;n.spent=!0;let a=[],l=0,u=e.some(({answer:c})=>c?.outcome==="spent");for(let[
c,f]of r.parts.entries()){let p=e[c]??{};if(!Bn(p))continue;l++;let d=st(r,o,f,i[c],Bn).then(m=>{l--,u||=m});p.answer&&a.
push(re(()=>d))}if(a.length&&await s.decide(a,(c,f)=>f?void 0:!0),"outage"in t)throw t;return{...t,isSpent:()=>u||l>0||t.
outcome==="spent"}}async function Yn(n,e,t,r){let{electorate:o,claim:s,round:i,ballots:a}=n,{parts:l,majority:u,clock:c}=o,f=O(c),p=a.map((k,w)=>re(
async()=>{let{answer:b,failure:E}=await k,T=b?.outcome==="granted"?await l[w]?.raise(s,r):b;if(E)throw{outage:E};return T})),
d=k=>k.flatMap(({answer:w})=>w?.outcome==="held"&&w.fence===r?[w]:[]),m=await i.decide(p,(k,w)=>{let b=d(k).length;return b>=
u||b+w<u?k:void 0}),h=d(m);if(h.length>=u)return{...t,left:F(h,u),fence:r,...f};let y=it(n,m,h.length),g={outage:{...R("\
the grant was over before its fence was agreed on"),givesBack:!0}};return at(n,e,!("outage"in y)&&y.outcome==="spent"?g:
y)}var Qn=n=>n.flatMap(({answer:e})=>e?.outcome==="granted"?[e]:[]);async function Xn(n,e,t){let{parts:r,limitOf:o,longestOf:s,
clock:i}=n,{keys:a,settings:l,token:u,askTime:c}=e,f={keys:a,settings:l,token:u},p,d;try{return await t(m=>{p=oe(i,o(l),
m);let h=O(i),y=r.map(g=>g.vote(f,c,s(l)));return d={electorate:n,claim:f,askTime:c,round:p,asked:h,ballots:y,spent:!1},
po(d)})}catch(m){throw d?.spent?{outage:{...R(m),givesBack:!0}}:m}finally{p?.end()}}async function po(n){let{electorate:e,
claim:t,round:r,asked:o,ballots:s}=n,{majority:i}=e,a=await r.decide(s,(f,p)=>{let d=f.filter(({answer:m,failure:h})=>m?.
outcome==="granted"&&!h).length;return d>=i||d+p<i?f:void 0}),l=Qn(a.filter(({failure:f})=>!f));if(l.length<i)return at(
n,a,it(n,a,l.length));let u={outcome:"granted",left:F(l,i),fence:void 0,label:"",...o};if(!t.settings.fence)return u;let c=Math.
max(...Qn(a).map(f=>f.fence));return l.filter(f=>f.fence===c).length>=i?{...u,fence:c}:Yn(n,a,u,c)}var zn={outcome:"free",left:-1,fence:void 0,label:""};function Zn(n,e){let{parts:t,majority:r,clock:o,limitOf:s}=n,i=(c,f)=>c.
flatMap(({answer:p})=>p&&f.includes(p.outcome)?[p]:[]),a=c=>c.filter(({failure:f})=>f).length,l=(c,f)=>f||a(c)>t.length-
r?void 0:c;return{electorate:n,parts:t,check({ttl:c,fair:f,limit:p,steal:d}){if(f)throw new v("fair: independent servers\
 have no line that a majority agrees on. Use one server.");if(d||Number(p)>1)throw new v(`${d?"steal":'limit and mode: "\
shared"'}: a majority of independent servers cannot agree on who has what. Use one server.`);typeof c=="number"&&e&&c>e&&
S("ttl",c,`at most the maxTtl of this quorum, ${e} ms`)},acquire:(c,f)=>Xn(n,c,f),async extend(c,f,p){let{settings:d}=c,
m=O(o);function h(w){w.forEach(async(b,E)=>{let{answer:T}=await b;if(!f||T?.outcome!=="gone"||!T.fence)return;let A=Math.
floor(W(f)-$e(o,m)),L=T.fence+A*1e3;A>0&&await t[E]?.repair(c,f,L,s(d))})}let y=w=>{let b=i(w,"held");if(b.length>=r)return{
...b[0],left:F(b,r),...m};let E=i(w,"forced busy gone");if(E.length<=t.length-r)return;let[T]=[...i(E.map(A=>({answer:A})),
"forced"),...E.filter(go),...E];return{...T,...m}},{verdict:g,votes:k}=await K(n,d,p,w=>w.extend(c,f),y);return g.outcome===
"held"&&h(k),g},async release(c,f){let p=({failure:k})=>!!k,d=(k,w)=>{let[b,E]=[i(k,"freed").length,i(k,"gone").length];
if(b>=r)return{outcome:"freed"};if(!(b+w>=r)){if(b+E>=r)return{outcome:"gone"};if(!(b+E+w+a(k)>=r))return{outcome:i(k,"f\
orced").length?"forced":"unrecorded"}}},m=k=>k.giveBack(c),{verdict:h,votes:y,seen:g}=await K(n,c.settings,f,m,d);for(let[
k,w]of t.entries())g[k]?.answer||st(n,c,w,y[k],p);return h.outcome},async query(c,f){let p=O(o),d=(m,h)=>{let y=i(m,"hel\
d"),{value:g="",count:k}=he(y.map(({label:b})=>b)),w=y.filter(({label:b})=>b===g);if(k>=r){let b=he(w.map(A=>A.fence));if(b.
count<r&&b.count+h>=r)return;let[,E,T=""]=/^([.?]?)t[\w-]{22}(?: ([\s\S]*))?$/.exec(g)??[];return{outcome:E==="."?"kept":
"held",left:F(w.map(yo),r),fence:b.count>=r?b.value:void 0,label:T,...p}}return k+h+a(m)>=r?void 0:{...zn,...p}};return(await K(
n,c.settings,f,m=>m.query(c),d)).verdict},async force(c,f){let{settings:p,token:d}=c,m=O(o),{verdict:h}=await K(n,p,f,A=>A.
query(c),l),y=h.map(({answer:A})=>A?.outcome==="held"?A.label:void 0),g=he(y.filter(A=>A!==void 0)),k=g.count>=r,w=i(h,"\
free").length;if(!k&&w>=r&&!y.includes(d))return"free";let b=async(A,L)=>{let x=y[L];if(h[L]?.failure)throw{outage:h[L].
failure};return x===void 0||k&&x!==g.value?{...zn,...m}:A.take(c,x)},{verdict:E}=await K(n,p,f,b,l);return i(E,"granted \
gone free").length>=r?"granted":"busy"},async*scan(c,f,p){let d=[];for(let m of t)try{yield*m.scan(c,f,p),d.push({})}catch(h){
d.push({failure:R(Object(h).cause??h)})}if(a(d)>=r)throw ie(c,"list",D(n,d).outage)}}}var yo=({left:n})=>({left:n<0?1/0:
n}),go=({outcome:n})=>n==="busy";function Ba(n,e){(!Array.isArray(n)||!n.length)&&S("The list of stores",n,"one transport or more");let t=n.map(Ze),r=t.length;
new Set(t).size<r&&S("A store",t[0],"there once: twice it would have two votes");let o=je(e??{},"options",["quorum","tim\
eout","maxTtl"]),s=Math.floor(r/2)+1,{quorum:i=s}=o;(!Number.isInteger(i)||i<s||i>r)&&S("quorum",i,`a whole number from ${s}\
, the majority of ${r}, to ${r}`);let a=o.timeout===void 0?void 0:G("timeout",o.timeout,1,1/0),l=o.maxTtl===void 0?void 0:
G("maxTtl",o.maxTtl,0,1/0);return{size:r,majority:i,open:u=>{let{clock:c}=u,f=t.map(m=>new ot(m,u));return Zn({parts:f,majority:i,
clock:c,limitOf:({ttl:m,commandTimeout:h})=>Math.min(a??Math.max(100,m/10),h),longestOf:({ttl:m})=>l??m,shared:u},l)}}}var Jn=`
local fence, kind, text = (redis.call('GET', KEYS[3]) or ''):match('^([1-9]%d*) ([=!])(.*)$')
`,er=`${Jn}
if kind == '=' then return { 'kept', -1, fence, '=' .. text } end
if kind and ARGV[5] ~= '' and ARGV[5] ~= fence then return { 'failed', -1, fence, '=' } end
local function acquire() ${ue}
end
local answer = acquire()
if kind and answer[1] == 'granted' then redis.call('DEL', KEYS[3]) end
if kind and answer[4] and answer[1] ~= 'granted' and answer[1] ~= 'spent' then answer[3] = fence end
return answer`,tr=`${Jn}
if not kind then return { 'free', -1, '', '=' } end
return { kind == '=' and 'kept' or 'failed', -1, fence, '=' .. text }`,nr=`${P}
local ttl, value = ARGV[2], ARGV[3]
local was = tonumber((call('GET', KEYS[3]) or ''):match('^%d+')) or 0
local fence = tonumber(value:match('^%d+'))
if was == fence then return reply('held') end
if was > fence or call('GET', lock) ~= token then return reply('gone') end
call('SET', KEYS[3], value, 'PX', ttl)
return reply('held')`;var ko=1e3,wo=["granted","busy","relayed","spent","kept","failed"];async function ct({transport:n,clock:e},t,r,{keys:{lock:o,
record:s}},i,a){let l=O(e),u=await a(()=>n.eval(t,[o,s,be+o],i.map(String)));if(!Array.isArray(u)||u[0]!=="kept")return te(
u,r,l);let[c,f,p,d,...m]=u;return{...te([c,f,p,`${d}`[0]??"",...m],r,l),label:`${d}`.slice(1)}}var lt=class{#e;#t;#n;constructor(e,t,r,o){
this.#e=e,this.#t={transport:t,clock:r},this.#n=o}get relays(){return!!this.#e.relays}leave(e){return this.#e.leave?.(e)}async acquire(e,t){
let r=this.#t.clock.monotonic(),o=await this.#r(e,t);if(o.outcome!=="busy"&&o.outcome!=="relayed")return o;this.#n.asked=
r,this.#n.old??=o.fence??0;let s=this.relays||r-e.began>=ko;if(o.outcome==="busy"||!e.waits||!s)return o;let i=await this.#e.
acquire(e,t);if(i.outcome==="granted")return this.#r(e,t);let{pause:a}=i;return a===void 0?i:{...i,pause:Math.min(a,this.#n.
longestPause)}}async#r(e,t){let{settings:r,token:o,askTime:s}=e,{failing:i,old:a=""}=this.#n,l=[o,r.ttl,r.recordTtl,s?1:
"",i?a:""],u=await ct(this.#t,er,wo,e,l,t),{outcome:c,label:f}=u;if(c==="kept")return{...u,outcome:"served",text:f};if(c===
"failed")return{...u,outcome:"served"};if(c==="granted"&&!u.fence)throw N([c]);return{...u,outcome:c}}};var rr=n=>n(1/0),or=n=>n.filter(({failure:e})=>e).length,dt=class{#e;#t;#n;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=
r}async acquire(e,t){let{shared:r,clock:o}=this.#t,s=o.monotonic(),{keys:i,settings:a,token:l}=e,u=await this.#r(e,t).catch(
()=>{});if(u)return u;let c=await this.#e.acquire(e,t);if(c.outcome==="busy"&&(this.#n.asked=s),c.outcome!=="granted")return c;
let f;try{f=await this.#r(e,t)}catch(p){throw $(r,{keys:i,settings:a,token:l}),{outage:{...R(p),givesBack:!0}}}return!f||
f.text===void 0&&this.#n.asked===void 0?c:($(r,{keys:i,settings:a,token:l}),f)}async#r(e,t){let{parts:r,majority:o}=this.#t,
s=f=>ct(f,tr,["kept","failed","free"],e,[],rr),i=(f,p)=>{let d=f.flatMap(({answer:g})=>g?.fence?[g]:[]),m=({fence:g})=>d.
filter(k=>k.fence===g).length,[h]=d.sort((g,k)=>m(k)-m(g)),y=h?m(h):0;if(y>=o)return{found:h};if(!(y+p>=o)){if(or(f)>r.length-
o)throw D(this.#t,f);return{}}},{found:a}=(await K(this.#t,e.settings,t,s,i)).verdict,l=a?.outcome==="failed"&&a.fence,{
failing:u,old:c}=this.#n;if(this.#n.old??=l||0,!(!a||l&&(!u||l===(c??l))))return l?{...a,outcome:"served"}:{...a,outcome:"\
served",text:a.label}}async publish(e,{value:t,ttl:r},o){let{majority:s}=this.#t,i=a=>ct(a,nr,["held","gone"],e,[e.token,
r,t],rr).catch(l=>{throw Ie(l,t)});await K(this.#t,e.settings,o,i,(a,l)=>{let u=a.filter(({answer:c})=>c?.outcome==="hel\
d").length;if(u>=s)return a;if(!(u+l>=s)){if(u+or(a)>=s)throw D(this.#t,a);return a}})}};var sr=new WeakMap,bo=1e3;async function ir(n,e,t,r,o){let{clock:s}=n,i=sr.get(n)??new Map;sr.set(n,i);let a=s.monotonic(),
l=a+t.wait;for(let u=!1;;u=!0){let c=l-s.monotonic(),f=c-Math.min(bo,t.wait/4),p=i.get(e);if(p&&f>0){let h=await To(n,t,
f,p);if(h&&"text"in h)return h;if(h&&r&&a<=(h.before??a))return{thrown:r(h.thrown)};continue}let d={...t,wait:u?Math.max(
1,c):t.wait},m=h=>o(d,h);try{return await(p?m(()=>{}):Eo(i,e,m))}catch(h){throw u?So(h,Math.round(s.monotonic()-a)):h}}}
function Eo(n,e,t){let r=()=>{},o=new Promise(a=>{r=a}),s=()=>r(void 0),i=t(s);return i.then(a=>r("text"in a?{text:a.text}:
a),s),n.set(e,o),o.then(()=>n.delete(e)),i}async function To({clock:n,waits:e},{signal:t},r,o){let s=new C,i=t&&Ge(t,()=>s.
stop(t.reason)),a=n.monotonic(),l=I(n,r,()=>o,s),u={until:a+r,over:()=>l,end:()=>s.stop(Y())};e.add(u,a);try{return await l}catch{
if(s.stopped)throw s.stopped.reason;return}finally{i?.(),e.delete(u)}}function So(n,e){if(!ke(n,"TIMEOUT"))return n;let t=n.
message.replace(`all of ${n.waited} ms`,`all of ${e} ms`);return Object.assign(n,{waited:e,message:t})}var Oe=class extends Error{name="SingleFlightError";code="FAILED";lockName;constructor(e,t){super(`Another caller comput\
ed ${JSON.stringify(e)}, and failed.`,t),this.lockName=e}},xo=["keep","encode","decode","onFailure","share"],ut=30*864e5,
Ao=5e3,ar=1e3,vo=n=>n===void 0?"":JSON.stringify(n),Ro=n=>n===""?void 0:JSON.parse(n);async function vl(n,e,t,r){let o=Object(
n);if(!o[Ae])throw new v("singleFlight() takes locks made by createLocks of the same copy of holdfast. Import both the s\
ame way: one version, both by import or both by require.");typeof r!="function"&&S("compute",r,"a function");let{keep:s,
encode:i=vo,decode:a=Ro,onFailure:l="retry",share:u}=Object(t);l!=="retry"&&l!=="fail"&&S("onFailure",l,'"retry" or "fai\
l"');for(let[x,z]of Object.entries({encode:i,decode:a}))typeof z!="function"&&S(x,z,"a function");if(typeof(u??!0)!="boo\
lean"&&S("share",u,"a boolean"),Object(t).fence===!1)throw new v("fence: false: a flight always has a fence.");if(Object(
t).fair===!0)throw new v("fair: true: a flight stands in no line; who waits for its result gets it all at once.");let c=l===
"fail",f=typeof s=="function"?void 0:Po(s),p=Math.min(f===void 0?ar:(f||ut)/2,c?ar:ut),{shared:d,settingsFor:m,keysFor:h}=o[Ae](),
y=m({...t,fence:!0},!0,xo);if(y.limit>1||y.steal)throw new v("limit, mode and steal: one caller computes, and all have i\
ts result.");let g=h(e),{store:k,clock:w}=d,{electorate:b}=k;async function E(x,z=()=>{}){let pe={failing:c,longestPause:p},
ft=b&&new dt(k,b,pe),lr=ft??new lt(k,k.transport,w,pe),cr={...x,retry:U=>Math.min(Fe(U,x,w),p)},mt=new Q(d,g,cr,!1,lr),Yt=await mt.
run(),{outcome:dr,fence:ur,text:Qt}=Yt;if(dr==="served")return Qt===void 0?{thrown:new Oe(e),before:pe.asked}:{text:Qt};
let Z=de(d,mt,Yt);Z.signal().addEventListener("abort",z);let J,ht=c?Ao:0;try{let U=await r(Re(Z)),se=await i(U);B(se,1/0)||
S("What encode made",se,"well-formed text");let Jt=await a(se);ht=f??G("keep",s(U),0,ut),J={text:se,result:Jt}}catch(U){
J={thrown:U}}let Xt={ttl:ht,value:`${ur} ${"text"in J?`=${J.text}`:"!"}`},zt=()=>ht&&!Z.signal().aborted?Xt:void 0;if(!ft)
Z.leaves=zt;else if(zt()){let{commandTimeout:U}=x,se=Math.min(Z.until,w.monotonic()+U);await M({clock:w,name:e,commandTimeout:U,
until:se},"keep the result of",pt=>ft.publish(Z,Xt,pt)).catch(pt=>{let fr=w.monotonic()-mt.began;d.emit?.({type:"failed",
name:e,ms:fr,attempts:1,owner:x.owner,during:"release",error:pt})})}let Zt=await Z.conclude();if(Zt&&"text"in J)throw X(
e,Zt,J.result);return J}let T=x=>x instanceof Oe?x:new Oe(e,{cause:x}),L=u??(b?.parts??[k]).every(({transport:x})=>x?.sharesProcess)?
await ir(d,g.lock,y,c?T:void 0,E):await E(y);if("thrown"in L)throw L.thrown;return"result"in L?L.result:await a(L.text)}
function Po(n){let e=Number(typeof n=="string"?Number.NaN:n);return e>0&&e<1e3&&S("keep",n,`"${e}s" or "${e}ms": below 1\
000 a bare number is ambiguous`),G("keep",n,0,ut)}export{ye as LockBackendError,ge as LockClosedError,q as LockError,V as LockLostError,v as LockOptionsError,H as LockTimeoutError,
Oe as SingleFlightError,qr as createLocks,Wi as ioredis,ke as isLockError,Ba as quorum,vl as singleFlight,lo as upstash};
